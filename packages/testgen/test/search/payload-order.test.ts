import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { createPayloads, generateTests } from '../../src/index.ts';

it.each<[string, unknown, unknown]>([
  ['keys', { a: 1, b: 1 }, { b: 1, a: 1 }],
  ['a Set', new Set('ab'), new Set('ba')],
  ['a Map', new Map(Object.entries({ a: 1, b: 1 })), new Map(Object.entries({ b: 1, a: 1 }))],
])('cases that differ only in the order of %s are both sent', (_, ...cases) => {
  const firstOf = (items: Set<string>) => [...(items.keys?.() ?? Object.keys(items))][0];
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { SERVE: { guard: ({ event }) => firstOf(event.items) === 'b', target: 'served' }, '*': {} } },
      served: {},
    },
  });
  const payloads = createPayloads(machine, { events: { SERVE: cases.map((items) => ({ items })) } });
  expect(generateTests(machine, { payloads, coverage: ['transitions', 'guards'] }).unreached).toEqual([]);
});
