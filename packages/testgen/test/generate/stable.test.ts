/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createPayloads, createSubject, failingTests, generateTests, writeTests } from '../../src/index.ts';
import type { TypeShape } from '../../src/payloads/types/shape.ts';

const reversed = <T extends object>(object: T) => Object.fromEntries(Object.entries(object).reverse()) as T;

const shop = (order: typeof reversed = (object) => object) =>
  createMachine({
    context: { count: 0 },
    initial: 'cart',
    states: order({
      cart: {
        on: order({
          ADD: {
            guard: ({ event }) => event.count > 2 && event.count < 10 && event.id !== '',
            actions: assign({ count: ({ event }) => event.count }),
            target: 'review',
          },
          CANCEL: 'cancelled',
        }),
      },
      review: { on: order({ BACK: 'cart', PAY: 'paid', CANCEL: 'cancelled' }) },
      paid: {},
      cancelled: {},
    }),
  });

/** The fields of the event `ADD`. A name that ends in `?` is optional. */
type Fields = Readonly<Record<string, 'string' | 'number'>>;

function typesOf(fields: Fields) {
  const entries = Object.entries(fields).map(
    ([name, kind]) => [name.replace('?', ''), { optional: name.endsWith('?'), shape: { kind } }] as const,
  );
  const shape = { kind: 'object', fields: new Map(entries) } as TypeShape;
  return { events: new Map([['ADD', shape]]), actors: new Map(), notes: [] };
}

describe.each([
  ['the default coverage', {}],
  ['refusals', { coverage: ['guards', 'refusals'] }],
] as const)('generating again with %s', (_, options) => {
  async function generate(previous?: string, fields?: Fields, machine = shop()) {
    const payloads = createPayloads(machine, fields ? { types: typesOf(fields) } : {});
    const suite = generateTests(machine, { ...options, payloads, previous });
    expect(await failingTests(createSubject(machine), suite.tests)).toEqual([]);
    return writeTests(suite, { module: './shop.ts', name: 'shop', previous }).source;
  }

  it('keeps values that the new types allow', async () => {
    const fields = { 'note?': 'string', id: 'string', count: 'number' } as const;
    const previous = await generate();
    expect(await generate(undefined, fields)).not.toBe(previous);
    expect(await generate(previous, fields)).toBe(previous);
  });

  it('only adds a field that has become required', async () => {
    const fields = { count: 'number', id: 'string' } as const;
    const previous = await generate(undefined, fields);
    const next = await generate(previous, { ...fields, shelf: 'number' });
    const valuesIn = (source: string) => source.match(/type: '\w+'|\b(count|id): ('.*?'|[\d.-]+)/g);
    expect(valuesIn(next)).toEqual(valuesIn(previous));
    expect(next.match(/shelf: \d/g)?.length).toBeGreaterThanOrEqual(next.split("type: 'ADD'").length - 1);
    expect(await generate(next, { ...fields, shelf: 'number' })).toBe(next);
  });

  it('keeps the order of the tests if that of the chart changes', async () => {
    const previous = await generate();
    expect(await generate(previous, undefined, shop(reversed))).toBe(previous);
  });
});
