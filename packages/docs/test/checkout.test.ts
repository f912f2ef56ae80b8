/** @module-tag exhaustive */

import { existsSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { CHECKOUT_TEST } from '../src/exceptions.ts';
import { read } from '../src/pages.ts';
import { ROOT } from '../src/paths.ts';
import { snippets } from '../src/snippets.ts';
import { shell } from './support/shell.ts';

/** The tests that the copy keeps: one short file for each documented test filter. */
const TESTS = [
  'machines/src/lamport-mutex/test/rules.test.ts',
  'machines/src/multi-paxos/test/purity.test.ts',
  'machines/src/raft/test/founding.test.ts',
  'runtime/test/cluster/member-records.test.ts',
  'inspector/test/query.fuzz.test.ts',
];

/** For each command that rewrites the checkout: a file, and damage that the command undoes. */
const DAMAGE: Record<string, [file: string, from: string, to: string]> = {
  'npm run format': ['vitest.setup.ts', ' = ', '='],
  'npm run docs': ['machines/src/raft/README.md', '| RequestVote |', '| Vote |'],
  'npm run api': ['packages/docs/api-report/names.txt', 'defineProtocol', 'defineOther'],
  'npm run examples': ['packages/examples/test/tic-tac-toe.generated.test.ts', "state: 'playing'", "state: 'won'"],
};

async function copyOfCheckout(): Promise<string> {
  const folder = await emptyDirectory();
  const listed = await runInCleanShell(ROOT, 'git', 'ls-files', '--cached', '--others', '--exclude-standard');
  // Keep the examples' generated tests, because `npm run check` verifies that they are current.
  const isWanted = (file: string) =>
    !file.endsWith('.test.ts') || TESTS.includes(file) || file.startsWith('packages/examples/');
  for (const file of listed.trim().split('\n').filter(isWanted))
    if (existsSync(join(ROOT, file))) await cp(join(ROOT, file), join(folder, file));
  return folder;
}

it('the documented npm commands work in a fresh checkout', { tags: 'exhaustive' }, async ({ skip }) => {
  expect.hasAssertions();
  skip(!existsSync(join(ROOT, '.git')), 'this is no git repository');
  const folder = await copyOfCheckout();
  // CONTRIBUTING.md comes first, because its first command installs.
  const all = [...snippets(['CONTRIBUTING.md']), ...snippets()];
  for (const command of new Set(all.filter(({ note }) => note === CHECKOUT_TEST).map(({ text }) => text))) {
    const [file, from = '', to = ''] = DAMAGE[command] ?? [];
    if (file) {
      expect(read(file)).toContain(from);
      await writeFile(join(folder, file), read(file).replace(from, to));
    }
    const typed = shell(folder, `export FUZZ_SEED=1\n${command}`);
    expect(await typed.status, `${command}\n${typed.output}`).toBe(0);
    if (file) expect(await readFile(join(folder, file), 'utf8'), command).toBe(read(file));
    else if (command !== 'npm run check') expect(typed.output, command).toMatch(/Tests +\d+ passed/);
  }
});
