import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { generateTests, type MachineProperty, play, propertyTest } from '../src/index.ts';
import type { Expectation } from '../src/steps/test-case.ts';

const lamp = createMachine({ initial: 'off', states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } } });
const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

describe('a generated test', () => {
  const test = generateTests(lamp).tests.find(({ steps }) => steps.length > 0) ?? { steps: [] };
  /** Plays the test on an adapter that returns `seen` in order and then repeats the last item. */
  const playWith = (...seen: readonly unknown[]) => {
    let at = 0;
    const observe = () => seen[Math.min(at++, seen.length - 1)] as Expectation;
    return play(() => ({ start() {}, send() {}, observe }), test);
  };

  it.each([
    ['an undefined state', [{ state: undefined }]],
    ['unknown fields', [{ stat: 'off' }]],
    ['an empty context and no output', [{ context: {}, output: undefined }]],
    ['a text', ['off']],
    ['nothing', [undefined]],
    ['only the start', [{ state: 'off' }, {}]],
  ])('fails if observe() returns %s', async (_, seen) => {
    await expect(playWith(...seen)).rejects.toMatchObject(refusal('ADAPTER_SEES_NOTHING', 'none of the known fields'));
  });

  it('passes if observe() omits `state`, but fails if it always returns `state: undefined`', async () => {
    await playWith({ emitted: [] });
    await expect(playWith({ state: undefined, emitted: [] })).rejects.toMatchObject(
      refusal('ADAPTER_SEES_NOTHING', 'no state'),
    );
  });
});

describe('a property test', () => {
  const run = (property: object, runs = 3) =>
    propertyTest(lamp, {
      runs,
      length: 4,
      roundTrip: false,
      properties: [{ name: 'it', ...property } as MachineProperty],
    });

  it.each([
    ['NOTHING_JUDGED', 'No run took a step', { kind: 'always', holds: (): boolean => true }, 0],
    ['NOTHING_JUDGED', 'or violated "it"', { kind: 'eventually', holds: (): boolean => false }, 3],
    [
      'NOTHING_JUDGED',
      'or violated "it"',
      { kind: 'leadsTo', when: (): boolean => false, holds: (): boolean => true },
      3,
    ],
    ['PROPERTY_INVALID', 'returned a promise', { kind: 'always', holds: async () => false }, 3],
  ])('fails with %s: %s (%j)', async (code, text, property, runs) => {
    await expect(run(property, runs)).rejects.toMatchObject(refusal(code, text));
  });

  it.each(['always', 'step', 'sometimes', 'eventually', 'leadsTo'])(
    'lists a satisfied %s property as checked',
    async (kind) => {
      expect(await run({ kind, when: () => true, holds: () => true })).toMatchObject({
        checked: ['it'],
        unchecked: [],
      });
    },
  );
});
