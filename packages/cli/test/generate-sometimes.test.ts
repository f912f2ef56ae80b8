/** @module-tag slow */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const STOCK = fileURLToPath(new URL('./fixtures/stock.mjs', import.meta.url));
const DOOR = fileURLToPath(new URL('./fixtures/door.mjs', import.meta.url));
const DEFAULT = 'states,transitions,effects,guards,regions,delays,sometimes,conditions,items,cases,inherited';

async function project(machine = `${STOCK}#stock`) {
  const file = join(await emptyDirectory(), 'stock.test.ts');
  const generate = (...flags: string[]) => synod('generate', machine, '--out', file, ...flags);
  return { file, generate, read: () => readFile(file, 'utf8') };
}

it('covers the "sometimes" properties of a machine if --coverage names them, also under --check', async () => {
  const { file, generate, read } = await project();
  const flags = ['--coverage', 'states,sometimes'];
  await generate(...flags);
  const source = await read();
  expect(source).toContain('1 of 2 sometimes');
  expect(source).toMatch(/describe\('sometimes: Can sell out'.*left: 0/s);
  expect(source).toContain('Can be oversold: it did not come true');
  expect((await generate(...flags, '--check')).code).toBe(0);
  await writeFile(file, source.replace(/^describe\('sometimes.*?^\}\);/ms, ''));
  expect((await generate(...flags, '--check')).code).toBe(1);
});

it('leaves them out by default, and the command in the header of such a file changes nothing', async () => {
  const { file, generate, read } = await project();
  await generate();
  expect(await read()).toContain(`--coverage ${DEFAULT}`);
  expect(await read()).not.toContain('of 2 sometimes');
  const before = await read();
  expect((await generate('--coverage', DEFAULT, '--check')).code).toBe(0);
  await generate('--coverage', DEFAULT);
  expect(await read()).toBe(before);
  await rm(file);
  await generate('--coverage', DEFAULT);
  expect(await read()).toContain('1 of 2 sometimes');
  expect((await generate('--check')).code).toBe(0);
});

it('says so if the machine has none', async () => {
  const { generate } = await project(`${DOOR}#door`);
  expect((await generate('--coverage', 'states,sometimes')).err).toContain('no "properties" of the kind "sometimes"');
});
