/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/idle.mjs', import.meta.url));
const IDLE = `${MODULE}#idle`;

it.each([
  [0, 'Covered: 1 step of machines, 0 faults.\nThe model has no properties', ['check', MODULE]],
  [3, '--crashes 1: no fault was possible', ['check', MODULE, '--crashes', '1']],
  [2, 'NOTHING_JUDGED: There are no mutants in lamp', ['mutants', MODULE]],
  [3, 'No run took a step', ['property', IDLE, '--runs', '2']],
  [3, 'There is no score', ['mutate', IDLE, '--at-least', '95']],
  [3, 'The file has no tests', ['generate', IDLE, '--coverage', 'delays']],
])('a command with little or nothing to check ends with %i: %s', async (status, text, args) => {
  const { code, out, err } = await synod(...args);
  expect([code, out + err]).toEqual([status, expect.stringContaining(text)]);
});

it('synod replay re-executes a counterexample, and searches again if its steps do not reproduce', async () => {
  const path = join(await emptyDirectory(), 'found.json');
  await synod('check', '3pc', '--partition', '--first', '--save', path);
  expect(await synod('replay', path)).toMatchObject({ code: 1, out: expect.stringContaining('The run repeats') });
  const file = JSON.parse(await readFile(path, 'utf8'));
  const replayed = async (changed: object) => {
    await writeFile(path, JSON.stringify({ ...file, ...changed }));
    const { code, out } = await synod('replay', path, '--json');
    return [code, JSON.parse(out).repeats];
  };
  expect(await replayed({ steps: file.steps.toReversed() })).toEqual([1, false]);
  expect(await replayed({ protocol: 'elsewhere' })).toEqual([3, null]);
});
