import { expect, it } from 'vitest';
import { assign, createMachine, sendTo } from 'xstate';
import { searchMachine } from '../../src/findings/check-machine.ts';
import { createPayloads, generateTests } from '../../src/index.ts';

function doubling<T>(first: T, double: (value: T) => T, sizeOf: (value: T) => number) {
  const seen = { largest: 0 };
  const grow = (value: T) => {
    seen.largest = Math.max(seen.largest, sizeOf(value));
    return seen.largest > 2e6 ? value : double(value);
  };
  const machine = createMachine({
    context: { value: first as unknown },
    on: {
      DOUBLE: [
        { guard: ({ context }) => sizeOf(context.value as T) === 0 },
        { actions: assign({ value: ({ context }) => grow(context.value as T) }) },
      ],
    },
  });
  return { machine, seen };
}

const text = () =>
  doubling(
    'a',
    (each) => each + each,
    (each) => each.length,
  );

function inChild() {
  const { machine: src, seen } = text();
  const on = { DOUBLE: { actions: sendTo('child', { type: 'DOUBLE' }) } };
  return { machine: createMachine({ invoke: { id: 'child', src }, on: on as never }), seen };
}

it.each([
  ['a text', text()],
  ['a text in a child', inChild()],
  [
    'a text in a Map',
    doubling(
      new Map([[0, 'a']]),
      (map) => new Map([[0, String(map.get(0)).repeat(2)]]),
      (map) => String(map.get(0)).length,
    ),
  ],
])('stops doubling %s', (_, { machine, seen }) => {
  expect(generateTests(machine, { bounds: { worlds: 100 } }).tests).not.toEqual([]);
  expect(seen.largest).toBeLessThan(1e6);
});

it('leaves a step that builds too long a text out of a check, and says so', async () => {
  expect(await searchMachine(text().machine, { allowPassed: true })).toMatchObject({
    verdict: 'passed',
    bounds: expect.arrayContaining([expect.stringContaining('more than 100,000 items or characters')]),
  });
  expect(await searchMachine(text().machine, { complete: true })).toMatchObject({
    verdict: 'unknown',
    gaps: expect.arrayContaining([expect.stringContaining('more than 100,000 items or characters')]),
  });
});

it('stores a long text that is given as a case', () => {
  const machine = createMachine({
    context: { text: '' },
    on: { PASTE: { actions: assign({ text: ({ event }) => event.text }) } },
  });
  const payloads = createPayloads(machine, { events: { PASTE: [{ text: 'a'.repeat(200_000) }] } });
  expect(generateTests(machine, { payloads }).unreached).toEqual([]);
});
