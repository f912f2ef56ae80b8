/** @module-tag exhaustive */

import { beforeAll, expect, it } from 'vitest';
import { type AnyEventObject, assign, createMachine } from 'xstate';
import { type Adapter, explore } from '../../src/index.ts';

const queue = createMachine({
  context: { ids: [] as string[] },
  initial: 'open',
  states: {
    open: {
      on: {
        ADD: {
          guard: ({ context, event }) => !context.ids.includes(event.id) && event.size > 0 && event.size <= 900,
          actions: assign({ ids: ({ context, event }) => [...context.ids, event.id] }),
        },
        PAUSE: 'paused',
      },
    },
    paused: { on: { RESUME: 'open' }, after: { 1000: 'draining' } },
    draining: { after: { 500: { target: 'open', actions: assign({ ids: [] }) } } },
  },
});

interface Step {
  readonly send?: AnyEventObject;
  readonly wait?: number;
  readonly state: string;
  readonly context: { readonly ids: readonly string[] };
}

const runs: Step[][] = [];

beforeAll(async () => {
  const recorder: Adapter = () => ({
    start: () => void runs.push([]),
    send() {},
    wait() {},
    observe(expected = {}) {
      runs.at(-1)?.push(expected as Step);
      return expected;
    },
  });
  await explore(queue, { adapter: recorder, runs: 20 });
});

it.each<[string, (step: Step) => boolean]>([
  ['fill a list that has no limit', ({ context }) => context.ids.length > 10],
  ['send a number far from the boundaries', ({ send }) => send?.size > 300 && send?.size < 600],
  ['wait past two timers at once', ({ wait }) => wait === 1_500],
])('random runs %s', (_, holds) => {
  expect(runs.flat().some(holds)).toBe(true);
});

it.each([
  ['repeat a cycle ten times', /(PAUSE:paused RESUME:open .*?){10}/],
  ['return to a state before its cancelled timer is due', /\d:paused RESUME:open PAUSE:paused 999:paused/],
  ['send a refused event during a delay', /\d:paused ((ADD|PAUSE):paused )+(\d+:paused )?1:draining/],
])('random runs %s', (_, pattern) => {
  const texts = runs.map((run) => run.map(({ send, wait, state }) => `${send?.type ?? wait}:${state} `).join(''));
  expect(texts).toContainEqual(expect.stringMatching(pattern));
});

it('random runs send a fraction for a plain number only where the model refuses it', () => {
  const changes = runs.flatMap((run) =>
    run.flatMap(({ send, context }, at) =>
      send?.size % 1 ? context.ids.length !== run[at - 1]?.context.ids.length : [],
    ),
  );
  expect(new Set(changes)).toEqual(new Set([false]));
});
