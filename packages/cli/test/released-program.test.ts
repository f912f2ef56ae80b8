/** @module-tag exhaustive */
/** @module-tag upgrade */

import { execFile } from 'node:child_process';
import { copyFile, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { releasedNames } from '@synod/test-support/released-names';
import { expect, it, onTestFinished } from 'vitest';

const run = promisify(execFile);
const file = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** A module that imports the names of 0.1.0 by the workspace's paths, because that release ran only in a checkout. */
async function importingAll(): Promise<string> {
  // The inspector's elements are built only for the package, where install.test.ts imports them.
  const lines = (await releasedNames('0.1.0')).filter(({ path }) => !/inspector\/(elements|react)/.test(path));
  expect(lines).not.toEqual([]);
  return lines
    .map(({ path, kind, names }, index) => {
      const renamed = new Set(names.map((name) => name.replace(/([^<]+).*/, `$1 as $1_${index}`)));
      return `export ${kind === 'type' ? 'type ' : ''}{ ${[...renamed]} } from '@${path === 'synod' ? 'synod/protocol' : path}';\n`;
    })
    .join('');
}

it('a program written against an earlier version compiles and runs, and no exported name is gone', async () => {
  // Place the program beside the built packages, so that it resolves them as a user's program would.
  const directory = file(`../dist/released-${process.pid}`);
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  await mkdir(directory);
  await writeFile(join(directory, 'names.ts'), await importingAll());
  const programs = (await readdir(file('fixtures/released'))).filter((name) => /^program.*\.ts$/.test(name));
  expect(programs).toContain('program.ts');
  for (const name of programs) await copyFile(file(`fixtures/released/${name}`), join(directory, name));
  const compilerOptions = {
    composite: false,
    declaration: false,
    declarationMap: false,
    emitDeclarationOnly: false,
    customConditions: [],
  };
  const config = { extends: file('../../../tsconfig.base.json'), compilerOptions, files: ['names.ts', ...programs] };
  await writeFile(join(directory, 'tsconfig.json'), JSON.stringify(config));
  const tsc = file('../../../node_modules/typescript/bin/tsc');
  const errors = await run(process.execPath, [tsc, '-p', directory, '--checkers', '1']).then(
    () => '',
    ({ stdout }: { readonly stdout: string }) => stdout,
  );
  expect(errors).toBe('');
  for (const name of programs)
    expect((await run(process.execPath, [join(directory, name.replace(/ts$/, 'js'))])).stdout, name).toBe(
      'all is as it was\n',
    );
});
