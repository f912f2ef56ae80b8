/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, enqueueActions } from 'xstate';
import { type AppOptions, searchMachine } from '../../src/index.ts';
import type { TypeShape } from '../../src/payloads/types/shape.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types are given as shapes
type Args = any;

function search(ADD: object, most: number, options: AppOptions = {}, items: object = [], id = 'string') {
  const fields = Object.entries({ id, qty: 'number' }).map(
    ([name, kind]) => [name, { shape: { kind }, optional: false }] as const,
  );
  const shape = { kind: 'object', fields: new Map(fields) } as TypeShape;
  return searchMachine(createMachine({ context: { items }, on: { ADD } }), {
    cases: { types: { events: new Map([['ADD', shape]]), actors: new Map(), notes: [] } },
    properties: [
      { name: 'Small', kind: 'always', holds: ({ context }: Args) => Object.keys(context.items).length <= most },
    ],
    first: true,
    ...options,
  });
}

const guard = ({ event }: Args) => event.qty > 0;
const isNew = ({ context, event }: Args) => !context.items.some((item: Args) => item.id === event.id);
const append = assign({ items: ({ context, event }: Args) => [...context.items, event] });
const merge = assign({
  items: ({ context, event }: Args) =>
    context.items.some((item: Args) => item.id === event.id) ? context.items : [...context.items, event],
});
const byKey = assign({ items: ({ context, event }: Args) => ({ ...context.items, [event.id]: true }) });
const enqueued = enqueueActions(({ context, event, enqueue }: Args) => {
  if (isNew({ context, event })) enqueue.assign({ items: [...context.items, event] });
});

describe('a collection of distinct ids', () => {
  it.each<[string, number, object, object?, string?]>([
    ['merges', 1, { guard, actions: merge }],
    ['merges', 20, { guard, actions: merge }],
    ['has numbers as ids', 12, { guard, actions: merge }, [], 'number'],
    ['refuses known ids', 12, { guard: (args: Args) => args.event.qty > 5 && isNew(args), actions: append }],
    ['is a record', 20, { guard, actions: byKey }, {}],
    ['is assigned in enqueueActions', 12, { guard, actions: enqueued }],
  ])('that %s grows past a size of %i', async (_, most, ADD, items = [], id = 'string') => {
    expect(await search(ADD, most, {}, items, id)).toMatchObject({ verdict: 'violated', warnings: [] });
  });

  it.each([{}, { complete: true }])('does not owe its size to an empty id, with %j', async (options) => {
    const { verdict, failures } = await search({ actions: merge }, 5, options);
    expect(verdict).toBe('violated');
    expect(JSON.stringify(failures[0]?.steps)).not.toContain('""');
  });

  it('lets a complete search end, and names the bound', async () => {
    const ADD = { guard: (args: Args) => guard(args) && args.context.items.length < 50, actions: merge };
    const { verdict, bounds } = await search(ADD, 50, { complete: true });
    expect(verdict).toBe('holds');
    expect(bounds).toContain('No new ids after 4 items in: context.items.');
  });
});
