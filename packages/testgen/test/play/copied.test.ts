import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { machineAdapter } from '../../src/play/machine-adapter.ts';
import { play } from '../../src/play/play.ts';
import { deepCopy } from '../../src/values/deep-copy.ts';
import { createSubject } from '../../src/world/subject.ts';

/** Mutates the event by popping its last order. */
const greedy = createMachine({
  context: { taken: '' },
  on: { TAKE: { actions: assign({ taken: ({ event }) => event.orders.pop() }) } },
});

describe('a machine that changes a payload in place', () => {
  const send = { type: 'TAKE', orders: ['tea', 'milk'] };

  it('does not affect later steps of a search', () => {
    const subject = createSubject(greedy);
    const { world } = subject.start(undefined);
    const contexts = [1, 2, 3].map(() => subject.step(world, { send }).world.context);
    expect(contexts).toEqual([{ taken: 'milk' }, { taken: 'milk' }, { taken: 'milk' }]);
    expect(send.orders).toEqual(['tea', 'milk']);
  });

  it('does not affect later runs of the same test', async () => {
    const test = { steps: [{ send, context: { taken: 'milk' } }] };
    for (let times = 0; times < 3; times++) await play(machineAdapter(greedy), test);
    expect(send.orders).toEqual(['tea', 'milk']);
  });
});

it('a deep copy equals the original and shares only class instances', () => {
  const money = new (class Money {
    amount = 1;
  })();
  const loop: Record<string, unknown> = {
    list: [1, { a: 1 }],
    map: new Map([['k', new Set([{ b: 2 }])]]),
    at: new Date(5),
    none: null,
    money,
  };
  loop.itself = loop;
  const copy = deepCopy(loop);
  expect(copy).toEqual(loop);
  expect(copy.itself).toBe(copy);
  expect(copy.money).toBe(money);
  for (const key of ['list', 'map', 'at']) expect(copy[key]).not.toBe(loop[key]);
});
