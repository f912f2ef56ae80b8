/** @module-tag slow */

import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { type AppProperty, searchMachine } from '../../src/index.ts';

const voices = (function* () {
  for (let voice = 1; ; voice++) yield voice;
})();

/** Each instance has another number, and a part that refers back to it. */
class Chime {
  readonly src: string;
  readonly voice = voices.next().value;
  readonly channel = { owner: this };

  constructor(src: string) {
    this.src = src;
  }

  get isLate() {
    return this.voice > 1e9;
  }

  isMuted() {
    return this.voice > 1e9;
  }
}

type Args = { context: { game: { left: number; sound: Chime } } };

const load = assign({ game: () => ({ left: 2, sound: new Chime('right.wav') }) });
const count = assign({ game: ({ context }) => ({ ...context.game, left: context.game.left - 1 }) });

function check(guard: (args: Args) => unknown, asking: object = {}, properties: AppProperty[] = []) {
  const states = {
    menu: { on: { START: { target: 'asking', actions: load } } },
    asking: { on: { ANSWER: { target: 'judging', actions: count } }, ...asking },
    judging: { on: { NEXT: [{ guard, target: 'asking' }, 'score'] } },
    score: { type: 'final' },
  };
  const context = { game: { left: 0, sound: null } };
  return searchMachine(createMachine({ context, initial: 'menu', states } as never), { properties, maxStates: 50 });
}

const hasTries = ({ context }: Args) => context.game.left > 0;
const soundOf = ({ context }: Args) => context.game.sound;

it.each<[string, Parameters<typeof check>]>([
  ['is only stored', [hasTries]],
  [
    'is replaced within a state',
    [hasTries, { on: { AGAIN: { actions: load }, ANSWER: 'score', SKIP: { target: 'judging', actions: count } } }],
  ],
  ['is passed to a promise', [hasTries, { invoke: { src: fromPromise(async () => {}), input: soundOf } }]],
])('gives a verdict if an instance that differs from run to run %s', async (_, given) => {
  const { verdict, gaps, unreached, assumptions } = await check(...given);
  expect({ verdict, gaps, unreached }).toEqual({ verdict: 'holds', gaps: [], unreached: [] });
  expect(JSON.stringify(assumptions)).toContain('the Chime in context.game.sound');
});

const isEarly: AppProperty = {
  name: 'Early',
  kind: 'always',
  holds: ({ context }) => !((context as Args['context']).game.sound?.voice > 1e9),
};

it.each<[string, Parameters<typeof check>]>([
  ['a guard', [({ context }) => context.game.sound.voice > 1e9]],
  ['a getter', [({ context }) => context.game.sound.isLate]],
  ['a method', [({ context }) => context.game.sound.isMuted()]],
  ['a reference back', [({ context }) => context.game.sound.channel.owner.voice > 1e9]],
  ['JSON', [({ context }) => JSON.stringify(context.game.sound, ['voice']).length > 30]],
  ['a copy', [({ context }) => ({ ...context.game.sound }).voice > 1e9]],
  ['a property', [hasTries, {}, [isEarly]]],
])('gives no verdict if the part that differs is read by %s, although both runs agree', async (_, given) => {
  const { verdict, gaps, namedGaps } = await check(...given);
  expect(verdict).toBe('unknown');
  expect(JSON.stringify(namedGaps)).toContain('"object:context.game.sound"');
  expect(gaps).toContainEqual(expect.stringContaining('depend on the Chime in context.game.sound'));
});

it('finds a violation behind such an instance', async () => {
  const rule: AppProperty = { name: 'No score', kind: 'always', holds: ({ value }) => value !== 'score' };
  expect((await check(hasTries, {}, [rule])).verdict).toBe('violated');
});
