import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { applyDiff, type FencedBlock } from '@synod/test-support/command/walkthrough';
import { startPostgres } from '@synod/test-support/postgres';
import { expect, onTestFinished } from 'vitest';
import { ROOT } from '../../src/paths.ts';
import { installedApp } from './project.ts';
import { shell } from './shell.ts';

/** A page's commands get a temporary PostgreSQL server in place of this URL. */
const EXAMPLE_DATABASE = 'postgres://localhost/shop';

export const needsDatabase = (blocks: readonly FencedBlock[]): boolean =>
  blocks.some(({ text }) => text.includes(EXAMPLE_DATABASE));

/** Options for `typeErrors`. */
export const FOR_BUNDLER = { module: 'ESNext', moduleResolution: 'Bundler', jsx: 'react-jsx' };

/** Returns TypeScript's errors for these files of a project. */
export async function typeErrors(folder: string, files: readonly string[], options = {}): Promise<string[]> {
  const compilerOptions = {
    module: 'NodeNext',
    target: 'ESNext',
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    allowImportingTsExtensions: true,
    types: ['node'],
    ...options,
  };
  await writeFile(join(folder, 'tsconfig.snippets.json'), JSON.stringify({ compilerOptions, files }));
  const compiler = shell(folder, 'tsc -p tsconfig.snippets.json --checkers 1');
  await compiler.status;
  return compiler.output.split(/\n(?! )/).filter(Boolean);
}

/** Looks for the expected lines in order, and returns the first one that is missing. `…` stands for any text. */
function missingOutput(output: string, expected: string): string | undefined {
  const flat = (text: string) => text.split('\n').map((line) => line.replace(/\s+/g, ' ').trim());
  const lines = flat(output);
  let next = 0;
  return flat(expected).find((line) => {
    if (line === '' || line === '…') return false;
    const pattern = new RegExp(line.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replace(/ ?… ?/g, '.*'));
    next = lines.findIndex((each, at) => at >= next && pattern.test(each)) + 1;
    return next === 0;
  });
}

/** The test that listens on this port may start the servers of a page. */
const LOCK_PORT = 7409;

/** A page's servers have fixed ports, and another test file may follow the same page of the last release. */
async function lockPorts(): Promise<void> {
  for (;;) {
    const lock = createServer().listen(LOCK_PORT, '127.0.0.1');
    try {
      await once(lock, 'listening');
      return onTestFinished(() => void lock.close());
    } catch (error) {
      if (Object(error).code !== 'EADDRINUSE') throw error;
      await sleep(100);
    }
  }
}

/**
 * Does what a reader of a page does, from top to bottom, in a new project. `README.md` of this package has the rules.
 */
export async function followPage(file: string, blocks: readonly FencedBlock[], checkout = ROOT): Promise<void> {
  if (blocks.some(({ info }) => info === 'background')) await lockPorts();
  const folder = await installedApp();
  const databaseUrl = needsDatabase(blocks) ? (await startPostgres()).url : '';
  const written = new Set<string>();
  let last = { output: '' };
  let isRunning = false;
  for (const { language, info, text, line } of blocks) {
    const at = `${file}:${line}`;
    const path = join(folder, info);
    if (language === 'sh') {
      const script = text
        .replaceAll(EXAMPLE_DATABASE, databaseUrl)
        .replaceAll('cp -r /path/to/synod', `cp -r ${checkout}`);
      const command = shell(folder, script.replace(/^(npm install|npm init|pnpm add)\b.*$/gm, ''));
      [last, isRunning] = [command, info === 'background'];
      if (!isRunning) expect((await command.status) !== 0, `${at} fails\n${command.output}`).toBe(info === 'fails');
    } else if (language === 'diff') await writeFile(path, applyDiff(await readFile(path, 'utf8'), text));
    else if (info === '') {
      const missing = () => missingOutput(last.output, text);
      for (const end = Date.now() + 120_000; isRunning && missing() && Date.now() < end;) await sleep(50);
      expect(missing(), `${at}\n${last.output}`).toBeUndefined();
    } else if (language === 'text') expect(missingOutput(await readFile(path, 'utf8'), text), at).toBeUndefined();
    else {
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, text);
      written.add(info);
    }
  }
  const typed = [...written].filter((name) => name.endsWith('.ts'));
  if (typed.length > 0) expect(await typeErrors(folder, typed), file).toEqual([]);
}
