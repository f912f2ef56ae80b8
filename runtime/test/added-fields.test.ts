import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { Migration } from '../src/index.ts';
import { stored } from './stored.ts';

const context = {
  cents: 5,
  note: undefined,
  items: [{ id: 1 }],
  tags: [],
  fees: new Map([['a', 1]]),
  at: new Date(7),
  bytes: new Uint8Array([1]),
};
const machine = createMachine({ context: () => structuredClone(context) });

type Context = typeof context;

describe('a migration with adds', () => {
  it('may add the named paths, also in place', async () => {
    const { deploy, codes } = await stored(machine);
    const addTax = (old: Context) => {
      for (const item of old.items) Object.assign(item, { tax: 1 });
      return { tip: 0, ...old };
    };
    const actor = await deploy([{ adds: ['tip', 'items.*.tax', 'optional'], context: addTax }]);
    expect(actor.getSnapshot().context).toEqual({ ...context, tip: 0, items: [{ id: 1, tax: 1 }] });
    expect(codes()).toEqual([]);
  });

  it.each<[string, string, (old: Context) => object]>([
    ['changes a value', 'cents', (old) => ({ ...old, cents: 500 })],
    ['drops a field', 'cents', ({ cents: _, ...rest }) => rest],
    ['adds another field', 'isHidden', (old) => ({ ...old, isHidden: true })],
    ['adds a nested field', 'items', (old) => ({ ...old, items: [{ id: 1, tax: 1 }] })],
    ['fills an undefined field', 'note', (old) => ({ ...old, note: '' })],
    ['turns an array into an object', 'tags', (old) => ({ ...old, tags: {} })],
    ['changes a Map in place', 'fees', (old) => ({ ...old, fees: old.fees.set('a', 2) })],
    ['changes a date in place', 'at', (old) => ({ ...old, tip: old.at.setTime(8) })],
    ['changes bytes in place', 'bytes', (old) => ({ ...old, bytes: old.bytes.fill(2) })],
  ])('is refused if it %s, and loses nothing', async (_, field, convert) => {
    const { deploy } = await stored(machine);
    await expect(deploy([{ adds: ['tip'], context: convert }])).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
      message: expect.stringContaining(`migrate.1 has "adds", but also changes the context field "${field}"`),
    });
    expect((await deploy([])).getSnapshot().context).toEqual(context);
  });

  it.each(['cents', 'note', 'items.*.id'])('is refused if the context has %s already', async (path) => {
    const { deploy } = await stored(machine);
    await expect(deploy([{ adds: [path] }])).rejects.toThrow(`names "${path}" in "adds", but the context has it`);
  });

  it.each<Migration>([
    { states: { a: 'b' } },
    { drops: ['cents'] },
    { recover: (old) => old },
    { output: (old) => old },
    { adds: 'tip' as never },
  ])('is invalid with %o', async (other) => {
    const { deploy } = await stored(machine);
    await expect(deploy([{ adds: ['tip'], ...other }])).rejects.toMatchObject({ code: 'MIGRATION_INVALID' });
  });
});
