/** @module-tag slow */

import { isSynodError } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { type AppOptions, checkRun, explore, type MachineProperty } from '../../src/index.ts';
import { type PropertyRun, replayProperty } from '../../src/random/replay.ts';
import { encodeSavedRun, parseSavedRun, savedRunOf } from '../../src/saved/file.ts';

const machineTo = (most: number) =>
  createMachine({
    id: 'adder',
    context: { at: undefined as unknown, n: 0 },
    on: {
      ADD: {
        guard: ({ context }) => context.n < most,
        actions: assign({ n: ({ context }) => context.n + 1, at: ({ event }) => event.at }),
      },
    },
  });
const machine = machineTo(9);
const properties: readonly MachineProperty[] = [
  { name: 'below 2', kind: 'always', holds: ({ context }) => (context as { n: number }).n < 2 },
];
const values = {
  events: { ADD: [{ at: new Date(5), map: new Map([[1n, new Set([Number.NaN])]]), error: new Error('oh') }] },
};
const options = { properties, values, roundTrip: false, length: 20 };

async function recorded() {
  const { failure, seed } = await explore(machine, options);
  if (!failure) throw new Error('it finds no failure');
  return savedRunOf(
    { command: 'property', module: './adder.ts#machine', machine: machine.id, seed, real: false },
    failure,
  );
}

describe('a replay file', () => {
  it('reproduces the run, including its values', async () => {
    const file = await recorded();
    const read = parseSavedRun(encodeSavedRun(file));
    expect(read).toEqual(file);
    expect(read.steps).toHaveLength(2);
    expect(replayProperty(machine, read as PropertyRun, options)).toMatchObject({
      sameFailure: true,
      broken: { property: 'below 2' },
    });
    expect(replayProperty(machine, read as PropertyRun, options).differsAt).toBeUndefined();
  });

  it('is byte-identical for the same seed', async () => {
    expect(encodeSavedRun(await recorded())).toBe(encodeSavedRun(await recorded()));
  });

  it('replayed on a fixed machine reports no violation, and names the first step that differs', async () => {
    const replayed = replayProperty(machineTo(1), (await recorded()) as PropertyRun, options);
    expect(replayed).toEqual({ sameFailure: false, differsAt: 2 });
  });
});

describe('an invalid replay throws a coded error', () => {
  it.each([
    ['PROPERTY_REPLAY_INVALID', (text: string) => text.slice(0, -20), /not valid JSON/],
    ['PROPERTY_REPLAY_INVALID', (text: string) => text.replace('"seed"', '"sead"'), /seed/],
    ['PROPERTY_REPLAY_INVALID', (text: string) => text.replace('{"send"', '{"sand"'), /exactly one of/],
    ['PROPERTY_REPLAY_INVALID', (text: string) => text.replace('"Date"', '"Dote"'), /"Dote"/],
    ['REPLAY_VERSION', (text: string) => text.replace('"version": 2', '"version": 7'), /version 7/],
  ])('%s', async (code, change, says) => {
    const text = change(encodeSavedRun(await recorded()));
    expect(() => parseSavedRun(text)).toThrow(says);
    try {
      parseSavedRun(text);
    } catch (error) {
      expect(isSynodError(error, code)).toBe(true);
    }
  });

  it('a class instance cannot be encoded', async () => {
    class Money {}
    const file = await recorded();
    expect(() => encodeSavedRun({ ...file, input: new Money() })).toThrow(/cannot store an instance of Money/);
  });
});

describe('the regression test of a random run', () => {
  const run = { command: 'property', kind: 'always', property: 'below 2', steps: [{ done: 'gone' }] } as const;

  it('refuses a property that no longer exists', () => {
    expect(() => checkRun(machine, run)).toThrow('there is no property "below 2"');
  });

  it('does not pass if no step is possible', () => {
    expect(() => checkRun(machine, run, { properties } as AppOptions)).toThrow('No step of the run is possible');
  });
});

it('finds no difference in a file of 0.8.0, which has no tags', async () => {
  const tagged = createMachine({ ...machine.config, tags: ['open'] });
  const file = (await recorded()) as PropertyRun;
  expect(file.steps.filter((step) => 'tags' in step)).toEqual([]);
  expect(replayProperty(tagged, file, options).differsAt).toBeUndefined();
});
