/** @module-tag exhaustive */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { recordRace } from '@synod/workbench/saved-runs/race-recording';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/racing-counter.mjs', import.meta.url));
const run = (...args: string[]) => startCommand(args).ended;
const property = (adapter: string, ...flags: string[]) =>
  run(
    'property',
    `${MODULE}#counter`,
    '--adapter',
    `${MODULE}#${adapter}`,
    ...'--clients 3 --runs 20 --length 4 --seed 1'.split(' '),
    ...flags,
  );

it('--clients saves a race, which replay repeats and draws', async () => {
  const file = join(await emptyDirectory(), 'race.json');
  const found = await property('unlocked', '--save', file, '--json');
  expect(JSON.parse(found.out).failure).toMatchObject({ steps: [], race: { commands: [{}, {}], failed: 20 } });
  expect(found.code).toBe(1);
  expect((await run('replay', file)).out).toMatch(/client \d +├.* #1 .*20 of 20 repeats.*The run repeats/s);
  expect((await run('replay', file, '--as-test')).err).toMatch(/USAGE.*propertyTest/);
  const { history, notes } = recordRace(JSON.parse(readFileSync(file, 'utf8')).race, [], 1);
  expect(history.operations.map(({ records }) => records.join())).toEqual(['0,2', '1,3', '4,5']);
  expect(notes.at(-1)).toMatchObject({ at: 6, text: 'observer ends #3 observe → { context: { count: 1 } }' });
});

it('--clients says what a pass has covered', async () => {
  const { out, code } = await property('locked');
  expect(out).toMatch(/3 clients overlapped and were judged in \d+ of 20 runs.*No results of commands were compared/s);
  expect(code).toBe(0);
});
