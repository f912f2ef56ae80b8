import { expect, it } from 'vitest';
import { assign, createMachine, raise, setup, stopChild } from 'xstate';
import { crashable } from './support.ts';

const persist = { persist: true };

const child = createMachine({ context: ({ input }) => input as { item: { price: number } } });

const cart = setup({ actors: { child } }).createMachine({
  context: ({ spawn }) => {
    const item = { price: 1 };
    const [a, b, ended] = ['a', 'b', 'ended'].map((id) => spawn('child', { id, input: { item } }));
    const owners = new Map([[item, a]]);
    return { item, a, b, ended, owners, again: [owners, ended], late: undefined };
  },
  entry: raise(({ context }) => ({ type: 'LATE', item: context.item }), { delay: 1_000 }),
  on: { STOP: { actions: stopChild('ended') }, LATE: { actions: assign({ late: ({ event }) => event.item }) } },
});

async function restoredCart(options: object) {
  const node = await crashable();
  await (await node.system.spawn('m', cart, persist)).dispatch({ type: 'STOP' });
  await node.restart();
  const actor = await node.system.spawn('m', cart, { ...persist, ...options });
  await node.clock.advance(1_000);
  expect(node.log).toEqual([]);
  return actor.getSnapshot().context;
}

it.each([
  ['a restart', {}],
  ['a migration', { version: 2, migrate: { 1: { context: (old: object) => ({ ...old, coupon: null }) } } }],
])('a parent, its children and its timers share their objects after %s', async (_, options) => {
  const { item, a, ended, owners, again, late } = await restoredCart(options);
  expect(a.getSnapshot().context.item).toBe(item);
  expect(late).toBe(item);
  expect(owners.get(item)).toBe(a);
  expect(again[0]).toBe(owners);
  expect(again[1]).toBe(ended);
});

it('a migration that works in place changes an object of two children once for each', async () => {
  const context = (old: { item: { price: number } }) => {
    old.item.price *= 100;
    return old;
  };
  const { item, a, b } = await restoredCart({ version: 2, migrate: { 1: { actors: { child: { context } } } } });
  expect([item.price, ...[a, b].map((each) => each.getSnapshot().context.item.price)]).toEqual([1, 100, 100]);
});

const holder = createMachine({ on: { SET: { actions: assign(({ event }) => event.fields) } } });
const line = () => Object.defineProperty({}, 'total', { get: () => 1, enumerable: true });

it('a field that changes in the storage gets one warning for all actors and steps', async () => {
  const { system, clock, log } = await crashable();
  for (const name of ['a', 'b']) {
    const actor = await system.spawn(name, holder, persist);
    await actor.dispatch({ type: 'SET', fields: { lines: [line(), line()], byToken: new Map([['secret', line()]]) } });
    await clock.advance(600_000);
  }
  expect(log).toMatchObject([
    { code: 'VALUE_NOT_PRESERVED', text: expect.stringContaining('context.lines[0].total loses its getter') },
    { text: expect.stringContaining('context.byToken[…].total') },
  ]);
});

it('a busy machine gets its warning at the latest when the actor stops', async () => {
  const { system, log } = await crashable();
  const actor = await system.spawn('m', holder, persist);
  for (let count = 0; count < 300; count++) actor.send({ type: 'SET', fields: { count } });
  await actor.dispatch({ type: 'SET', fields: { line: line() } });
  await system.stop('m');
  expect(log).toMatchObject([{ text: expect.stringContaining('context.line.total') }]);
});
