import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { searchMachine } from '../../src/index.ts';
import type { TypeShape } from '../../src/payloads/types/shape.ts';

const object = (fields: Record<string, TypeShape>, others?: TypeShape): TypeShape => ({
  kind: 'object',
  fields: new Map(Object.entries(fields).map(([key, shape]) => [key, { shape, optional: false }])),
  ...(others && { others }),
});

const LOAD = object({ selected: { kind: 'string' }, byId: object({}, object({ price: { kind: 'number' } })) });

const search = (price: (args: { event: { selected: string; byId: Record<string, { price: number }> } }) => number) =>
  searchMachine(createMachine({ context: { price: 0 }, on: { LOAD: { actions: assign({ price } as never) } } }), {
    cases: { types: { events: new Map([['LOAD', LOAD]]), actors: new Map() } as never },
  });

it('takes an id that the record beside it lacks for a guess', async () => {
  const { verdict, doubts } = await search(({ event }) => (event.byId[event.selected] as { price: number }).price);
  expect(verdict, doubts.map(({ message }) => message).join()).toBe('unknown');
  expect(doubts.map(({ message }) => message).join()).toContain('an invented value (selected)');
});

it('reports a key that the code itself expects in a record', async () => {
  expect((await search(({ event }) => (event.byId.standard as { price: number }).price)).verdict).toBe('violated');
});
