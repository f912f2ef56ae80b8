// Runs and type-checks the snippets that are no steps of a walkthrough, with the installed package.
import { cp, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { ROOT } from '../../src/paths.ts';
import type { Snippet } from '../../src/snippets.ts';
import { commandWords, withSmallBounds } from './commands.ts';
import { FOR_BUNDLER, typeErrors } from './play.ts';
import { appForCommands, installedApp, installedSynod } from './project.ts';
import { shell } from './shell.ts';

export const at = ({ file, line }: Snippet) => `${file}:${line}`;

export const byFile = (some: readonly Snippet[]) =>
  [...new Set(some.map(({ file }) => file))].map((file) => [file, some.filter((each) => each.file === file)] as const);

/** Runs a block of code with the variables that its page assumes. */
export async function runCode(snippet: Snippet, context: TestContext): Promise<void> {
  const [{ SnippetHost }, { REAL_TIME, PAGE_SETUPS }, { REMOTE_SETUPS }] = await Promise.all([
    import('./evaluate.ts'),
    import('./settings.ts'),
    import('./remote.ts'),
  ]);
  const host = new SnippetHost(!REAL_TIME.test(snippet.file + snippet.text));
  const remote = REMOTE_SETUPS.find(([code]) => code.test(snippet.text));
  const setUp = PAGE_SETUPS[snippet.file] ?? PAGE_SETUPS[posix.join(posix.dirname(snippet.file), 'README.md')];
  const scope = await (remote ? remote[1](host, context) : setUp?.(host, snippet.text));
  await host.evaluate(snippet.text, scope ?? {});
}

/**
 * Commands that run in a separate process, each with the output that shows success. The process is stopped at that
 * output.
 */
const IN_A_TERMINAL = [
  [/^synod inspect(?!.* --export)/, /http:\/\/127\.0\.0\.1:\d+\/.*Ctrl-C/s],
  [/^synod mutants/, /^\d+ of \d+ jobs|^Counterexamples/m],
  [/^synod experiment flp/, /^\d+ of \d+ settings|^Wrote flp/m],
  [/^node -p/, /dashboard\.json$/m],
] as const;

/** Runs the commands of one page, with the example machines of `checkout`. */
export async function runCommands(commands: readonly Snippet[], checkout = ROOT): Promise<void> {
  const folder = await appForCommands(commands);
  await cp(join(checkout, 'packages/examples/src'), join(folder, 'packages/examples/src'), { recursive: true });
  for (const { text, info } of commands) {
    if (info !== '') continue;
    const [, sign] = IN_A_TERMINAL.find(([pattern]) => pattern.test(text)) ?? [];
    await (sign ? runsUntil(folder, text, sign) : runsBounded(folder, text));
  }
}

async function runsUntil(folder: string, command: string, sign: RegExp): Promise<void> {
  const running = shell(folder, command.replace(/^synod mutants.*/, '$& --workers 1'));
  expect(await running.shows(sign), `${command}\n${running.output}`).toBe(true);
  await running.stop();
}

async function runsBounded(folder: string, command: string): Promise<void> {
  const args = withSmallBounds(commandWords(command).slice(1)).map((word) =>
    /^[\w/.-]+\.[a-z]+(#\w+)?$/.test(word) ? join(folder, word) : word,
  );
  const { code, err } = await installedSynod(...args);
  // Many of these commands show a violation, and a bounded search is incomplete.
  const statuses = /^(check|sim|replay|property|mutate)$/.test(args[0] ?? '') ? [0, 1, 3] : [0];
  expect(statuses, `${command}\n${err}`).toContain(code);
  expect(err, command).not.toMatch(/^error /m);
}

/** The types of names that snippets use without an import. */
const ASSUMED = Object.entries({
  runtime: 'createSystem createWebSocketTransport',
  kv: 'createKvNode createKvServer',
  'kv/client': 'createKvClient',
  ntp: 'disciplinedClock',
}).flatMap(([path, names]) =>
  names.split(' ').map((name) => `declare const ${name}: typeof import('synod/${path}').${name};\n`),
);

/**
 * Whether a snippet is TypeScript that compiles on its own. A file that imports others is checked with its walkthrough,
 * and the blocks of ADD-A-PROTOCOL.md are parts of expressions.
 */
export const isCode = ({ file, language, how, text }: Snippet) =>
  /^tsx?$/.test(language) &&
  how !== 'copied' &&
  !(how === 'played' && text.includes(" from '.")) &&
  file !== 'machines/ADD-A-PROTOCOL.md';

/** Errors about what only a page's prose defines: variables, files, third-party packages, and a few types. */
const ASSUMPTIONS = [
  /error TS(2304|2552|2593|18004|2307: Cannot find module '(?!@?synod))/,
  /^packages-checker-HISTORIES.*Argument of type 'History'/,
  /^packages-entities-MESSAGES.*'seat' does not exist on type 'EventObject'/,
  /^packages-entities-PROGRESS.*'id' does not exist on type 'unknown'/,
];

/** Compiles each snippet as a module of its own. */
export async function typeErrorsOfSnippets(code: readonly Snippet[]): Promise<string[]> {
  const folder = await installedApp();
  const { fillPlaceholders } = await import('./evaluate.ts');
  const files = new Map([['assumed.d.ts', ASSUMED.join('')]]);
  for (const each of code) files.set(`${at(each).replace(/\W/g, '-')}.${each.language}`, fillPlaceholders(each.text));
  for (const [name, text] of files) await writeFile(join(folder, name), text);
  const errors = await typeErrors(folder, [...files.keys()], {
    ...FOR_BUNDLER,
    strict: false,
    moduleDetection: 'force',
  });
  return errors.filter((error) => !ASSUMPTIONS.some((pattern) => pattern.test(error)));
}
