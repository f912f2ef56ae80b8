import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { explore, type MachineProperty } from '../../src/index.ts';

const pages = Array.from({ length: 12 }, (_, at) => [`page${at}`, { on: { NEXT: `page${at + 1}`, QUIT: 'left' } }]);
const wizard = createMachine({ initial: 'page0', states: { ...Object.fromEntries(pages), page12: {}, left: {} } });
const properties: MachineProperty[] = [{ name: 'Early', kind: 'always', holds: ({ value }) => value !== 'page12' }];
const options = { properties, runs: 30, roundTrip: false };

it('runs reach a deep state, and the path repeats such a run', async () => {
  const { failure, notes } = await explore(wizard, options);
  expect(failure?.steps).toHaveLength(12);
  expect(notes).toEqual([]);
  expect(await explore(wizard, { ...options, runs: 1, path: failure?.path ?? '' })).toMatchObject({ runs: 1, failure });
});

it('guided runs keep to their length, and a note names the states beyond it', async () => {
  expect(await explore(wizard, { ...options, length: 10 })).toMatchObject({
    failures: [],
    notes: ['No run entered these states, so no property was checked in them: page11, page12.'],
  });
});
