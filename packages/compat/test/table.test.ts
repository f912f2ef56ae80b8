import { spawnSync } from 'node:child_process';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const TABLE = 'packages/compat/deprecated-names.txt';
const HEADING = 'synod/shop: deprecated.ts';

const { writeDeprecatedFiles } = (await import(join(ROOT, '.scripts/compat.mjs'))) as {
  writeDeprecatedFiles(root: string, sources: string[]): Promise<(output: string) => string>;
};

/** Writes a table and a module into a folder, and generates the table's files. */
async function generate(folder: string, ...lines: string[]) {
  await mkdir(join(folder, 'packages/compat'), { recursive: true });
  await writeFile(join(folder, TABLE), lines.join('\n'));
  await writeFile(join(folder, 'cart.ts'), 'export const add = 1; export type Cart = string[];');
  return writeDeprecatedFiles(folder, await readdir(folder));
}

it('marks each name as deprecated, with the advice of its row', async () => {
  const folder = await emptyDirectory();
  await generate(folder, HEADING, '  ./cart.ts  value  add, add as put', '  ./cart.ts  type  Cart  | Use `Order`.');
  expect((await readFile(join(folder, 'deprecated.ts'), 'utf8')).split('\n').slice(1, -1)).toEqual([
    'export {',
    '  /** @deprecated Internal. */',
    '  add,',
    '  /** @deprecated Internal. */',
    '  add as put,',
    "} from './cart.ts';",
    'export type {',
    '  /** @deprecated Use `Order`. */',
    '  Cart,',
    "} from './cart.ts';",
  ]);
});

it("gives the compiler's errors the rows of a missing export and a missing module", async () => {
  const folder = await emptyDirectory();
  const rows = ['  ./cart.ts  type  Cart', '  ./cart.ts  value  add, remove', '  ./gone.ts  type  Gone'];
  const withRows = await generate(folder, '# A comment.', '', HEADING, ...rows);
  const args = ['deprecated.ts', '--noEmit', '--allowImportingTsExtensions', '--lib', 'es5'];
  const { stdout } = spawnSync(join(ROOT, 'node_modules/.bin/tsc'), args, { cwd: folder, encoding: 'utf8' });
  expect(withRows(stdout).trim().split('\n')).toEqual([
    expect.stringMatching(`^${TABLE}:5: .*'remove'`),
    expect.stringMatching(`^${TABLE}:6: .*'./gone.ts'`),
  ]);
});

it.each([
  ['a row without a kind', '  ./cart.ts  add'],
  ['a second section for one file', HEADING],
  ['a section for a file that git does not ignore', 'synod/shop: cart.ts'],
])('refuses %s', async (_, line) => {
  await expect(generate(await emptyDirectory(), HEADING, line)).rejects.toThrow(`${TABLE}:2: `);
});

it('removes the file of a removed section, and touches no other file', async () => {
  const folder = await emptyDirectory();
  await writeFile(join(folder, 'own-deprecated.ts'), 'export {};');
  await generate(folder, HEADING, 'synod/old: old-deprecated.ts');
  const { mtimeMs } = await stat(join(folder, 'deprecated.ts'));
  await generate(folder, HEADING);
  expect((await readdir(folder)).sort()).toEqual(['cart.ts', 'deprecated.ts', 'own-deprecated.ts', 'packages']);
  expect(await stat(join(folder, 'deprecated.ts'))).toMatchObject({ mtimeMs });
});
