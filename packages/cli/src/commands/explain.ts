import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { parseErrorCatalog } from '@synod/terminal/catalog';
import { usageError } from '@synod/terminal/options';
import { formatTable, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { manualFileOf, manualPathOf } from '../manual.ts';

const CATALOG = 'packages/cli/ERRORS.md';

/** Replaces each link of an entry by its text and the path of its page. */
const withPaths = (text: string): string =>
  text.replace(/\[([^\]]+)\]\(([^)#:]+)(#[^)]*)?\)/g, (_, words: string, page: string, anchor = '') => {
    return `${words} (${manualPathOf(posix.join(posix.dirname(CATALOG), page))}${anchor})`;
  });

/** Adds `synod explain`, which looks up error codes offline. */
export function addExplainCommand(program: Command): void {
  program
    .command('explain')
    .description('say what an error code means, and what to do')
    .argument('[code]', 'a code; a part of one lists the codes that have it (default: list all)')
    .option('--json', 'print JSON')
    .addHelpText('after', '\nExamples:\n  synod explain KV_TIMEOUT\n  synod explain handshake')
    .action(async (given: string | undefined, options: { json?: boolean }) => {
      const wanted = (given ?? '').toUpperCase().replace(/:$/, '');
      const entries = parseErrorCatalog(await readFile(manualFileOf(CATALOG), 'utf8'));
      const found = entries
        .filter(({ code }) => code.includes(wanted))
        .map((entry) => ({ ...entry, docs: `reference/errors.html#${entry.code}`, file: manualFileOf(CATALOG) }));
      if (found.length === 0)
        throw usageError(`Synod has no code ${JSON.stringify(given)}; "synod explain" lists all codes.`);
      const output = new Output(options.json === true);
      const one = found.find(({ code }) => code === wanted);
      if (one)
        output.result(
          withPaths(`${one.code}: ${one.meaning}.\nWhat to do: ${one.remedy}.\nAll codes: ${manualPathOf(CATALOG)}`),
          one,
        );
      else
        output.result(
          formatTable(
            found.map(({ code, meaning }) => [code, withPaths(meaning)]),
            () => undefined,
          ),
          { codes: found },
        );
    });
}
