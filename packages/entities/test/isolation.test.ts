import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, emit, fromPromise } from 'xstate';
import { TestInstances } from './instances.ts';

/** With `remote`, the other instance runs a newer version and was there first, so it owns all shards. */
describe.each(['local', 'remote'])('a %s entity', (place) => {
  async function start(machine: AnyStateMachine) {
    const test = new TestInstances();
    const owner = await test.open('a', machine, place === 'local' ? { store: undefined } : { version: 2 });
    await test.until(() => owner.status().shards === 16);
    return { test, owner, orders: place === 'local' ? owner : await test.open('b', machine) };
  }

  it('keeps its context when a listener changes an emitted event', async () => {
    const machine = createMachine({
      id: 'teller',
      context: { items: [1, 2] },
      on: { TELL: { actions: emit(({ context }) => ({ type: 'told', items: context.items })) } },
    });
    const { test, owner, orders } = await start(machine);
    const order = orders.get('ann');
    await test.settle(order.create());
    const taken: unknown[] = [];
    owner.emitted$.subscribe(({ event }) => taken.push(event.items.splice(0)));
    await test.settle(order.send({ type: 'TELL' }));
    expect((await test.settle(order.send({ type: 'TELL' }))).context).toEqual({ items: [1, 2] });
    expect(taken).toEqual(Array(2).fill([1, 2]));
  });

  it.each([
    ['a Buffer', () => Buffer.of(1, 2), (bytes: Uint8Array) => bytes.fill(0)],
    ['a Uint8Array', () => Uint8Array.of(1, 2), (bytes: Uint8Array) => bytes.fill(0)],
    ['an error', () => new TypeError('no', { cause: [1] }), (error: Error) => (error.cause as number[]).push(2)],
  ])('keeps %s in its context when a listener changes it', async (_, create, change) => {
    const machine = createMachine({
      id: 'teller',
      context: () => ({ value: create() }),
      on: { TELL: { actions: emit(({ context }) => ({ type: 'told', ...context })) } },
    });
    const { test, owner, orders } = await start(machine);
    const order = orders.get('ann');
    await test.settle(order.create());
    const seen: unknown[] = [];
    owner.emitted$.subscribe(({ event }) => change(event.value));
    owner.emitted$.subscribe(({ event }) => seen.push(event.value));
    await test.settle(order.send({ type: 'TELL' }));
    expect((await test.settle(order.send({ type: 'TELL' }))).context).toStrictEqual({ value: create() });
    expect(seen).toStrictEqual([create(), create()]);
  });

  it.each([0, 62_000])('runs nothing in the async context of a caller, after a pause of %i ms', async (pauseMs) => {
    const tenant = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    const seenByPromises: unknown[] = [];
    const look = () => void seen.push(tenant.getStore());
    const machine = createMachine({
      id: 'job',
      initial: 'idle',
      states: {
        idle: { on: { GO: { target: 'busy', actions: [assign(() => look() ?? {}), look] } } },
        busy: { invoke: { src: fromPromise(async () => seenByPromises.push(tenant.getStore())), onDone: 'idle' } },
      },
    });
    const { test, orders } = await start(machine);
    const names = ['ann', 'bob'];
    await test.settle(Promise.all(names.map((name) => orders.get(name).create())));
    await test.clock.advance(pauseMs);
    const go = (name: string) => orders.get(name).send({ type: 'GO' });
    const afterSend = names.map((name) => tenant.run(name, () => go(name).then(() => tenant.getStore())));
    expect(await test.settle(Promise.all(afterSend))).toEqual(names);
    tenant.disable();
    expect(seen).toEqual(Array(4).fill(undefined));
    expect(seenByPromises).toEqual([undefined, undefined]);
  });
});
