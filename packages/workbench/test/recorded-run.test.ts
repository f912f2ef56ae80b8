import { writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { loadRecording } from '../src/labs/open-run.ts';

/** Records a saved run of a counter. `first` and `later` are the code of its id at the start and after each step. */
async function record(first: string, later: string, last: object = { send: { type: 'INC' } }) {
  const folder = await emptyDirectory();
  const module = join(folder, 'counter.mjs');
  const file = join(folder, 'found.json');
  await writeFile(
    module,
    `import { assign, createMachine } from ${JSON.stringify(createRequire(import.meta.url).resolve('xstate'))};
    const actions = assign({ n: ({ context }) => context.n + 1, id: () => ${later} });
    export const m = createMachine({ id: 'm', context: () => ({ n: 0, id: ${first} }), on: { INC: { actions } } });
    export const properties = [{ name: 'Small', kind: 'always', holds: ({ context }) => context.n < 2 }];`,
  );
  const head = { format: 'synod-property-replay', version: 2, module, machine: 'm', real: true, command: 'check' };
  const broken = { property: 'Small', kind: 'always', message: 'It does not hold in the last state.' };
  const steps = [{ send: { type: 'INC' } }, last];
  await writeFile(file, JSON.stringify({ ...head, seed: 1, settings: {}, path: '', broken, steps }));
  return loadRecording(file);
}

it.each([
  ['crypto.randomUUID()', '0'],
  ['0', 'Math.random()'],
  ['Math.random()', 'crypto.randomUUID()'],
])('records each step of a machine that draws %s at its start, and %s later', async (first, later) => {
  const { records } = await record(first, later);
  const changed = expect.objectContaining({ n: 2 });
  expect(records).toContainEqual(expect.objectContaining({ type: 'transition', at: 2, changed }));
});

it('refuses a recording that lacks a step of the run', async () => {
  await expect(record('0', '0', { done: 'removed' })).rejects.toMatchObject({ code: 'RUN_NOT_REPEATABLE' });
});
