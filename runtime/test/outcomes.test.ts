import { fromAsk, senderOf, sendToActor } from '@synod/protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, forwardTo, fromCallback, setup, toPromise } from 'xstate';
import { createTestCluster } from '../src/index.ts';
import { counter } from './support.ts';

const answer = sendToActor(({ event }) => senderOf(event), { type: 'Done' });

/** A custom action makes a machine run as XState's own actor. */
const stockWith = (entry: (() => void)[] = []): AnyStateMachine =>
  setup({ guards: { isInStock: ({ event }) => event.item === 'tea' } }).createMachine({
    context: { asker: undefined as string | undefined },
    entry,
    initial: 'open',
    states: {
      open: {
        always: { guard: ({ event }) => event.type === 'Close', target: 'closed', actions: answer },
        on: {
          Reserve: { guard: 'isInStock', actions: answer },
          Forbidden: {},
          Order: { target: 'ordering', actions: assign({ asker: ({ event }) => senderOf(event) }) },
        },
      },
      ordering: { after: { 100: { actions: sendToActor(({ context }) => context.asker as never, { type: 'Done' }) } } },
      closed: {},
    },
  });

async function twoNodes() {
  const cluster = await createTestCluster({ nodes: ['a', 'b'], log: false });
  onTestFinished(cluster.stop);
  return { ...cluster, ...cluster.nodes };
}

describe.each([
  { kind: 'a compiled', persist: false, entry: [] },
  { kind: 'an interpreted', persist: false, entry: [() => {}] },
  { kind: 'a persisted', persist: true, entry: [] },
])('$kind actor', ({ persist, entry }) => {
  async function start() {
    const cluster = await twoNodes();
    return { ...cluster, actor: await cluster.wait(cluster.a.spawn('stock', stockWith(entry), { persist })) };
  }

  it.each([false, true])('gives each dispatch its own outcome (traced: %s)', async (isTraced) => {
    const { a, actor, wait } = await start();
    if (isTraced) a.trace$.subscribe();
    const events = [
      { type: 'Reserve', item: 'tea' },
      { type: 'Reserve', item: 'rum' },
      { type: 'Unknown' },
      { type: 'Forbidden' },
      { type: 'Close' },
    ];
    const results = await wait(Promise.all(events.map((event) => actor.dispatch(event))));
    expect(results.map(({ outcome }) => outcome)).toEqual([
      { taken: true },
      { taken: false, guards: ['isInStock'] },
      ...Array(3).fill({ taken: false, guards: [] }),
    ]);
    expect(results.at(-1)).toEqual(actor.getSnapshot());
    expect(results.at(-1)?.matches('closed')).toBe(true);
  });

  it.each(['a', 'b'] as const)('fails an ask from the node %s whose event it does not take', async (node) => {
    const { nodes, wait } = await start();
    const ask = (type: string) => wait(nodes[node].ask('stock@a', { type }, { timeoutMs: Infinity }));
    const error = { code: 'EVENT_NOT_TAKEN', definite: true };
    await expect(ask('Reserve')).rejects.toMatchObject({ ...error, message: expect.stringContaining('isInStock') });
    await expect(ask('Unknown')).rejects.toMatchObject({ ...error, message: expect.stringContaining('"open"') });
  });

  it.each([
    ['an eventless transition', 'Close'],
    ['a later step', 'Order'],
  ])('lets %s answer an ask', async (_, type) => {
    const { b, wait } = await start();
    expect(await wait(b.ask('stock@a', { type }))).toEqual({ type: 'Done' });
  });
});

describe.each([false, true])('an actor that forwards events, with persist: %s', (persist) => {
  async function start(src: Parameters<typeof createMachine>[0]['invoke'], actions: (() => void)[] = []) {
    const cluster = await twoNodes();
    const machine: AnyStateMachine = createMachine({
      context: { seen: 0 },
      invoke: src as never,
      on: { '*': { guard: ({ event }) => senderOf(event) !== undefined, actions: [...actions, forwardTo('child')] } },
    });
    return { ...cluster, actor: await cluster.wait(cluster.a.spawn('shop', machine, { persist })) };
  }
  const child = { id: 'child', src: stockWith() };
  const counting = { ...child, onSnapshot: { actions: assign(({ context }) => ({ seen: context.seen + 1 })) } };

  it.each([child, counting])('has the outcome and the answers of its child (%#)', async (invoke) => {
    const { b, actor, wait } = await start(invoke as never);
    const { outcome } = await wait(actor.dispatch({ type: 'Reserve' }));
    expect(outcome).toEqual({ taken: false, guards: ['isInStock'] });
    await expect(wait(b.ask('shop@a', { type: 'Reserve' }))).rejects.toMatchObject({ code: 'EVENT_NOT_TAKEN' });
    for (const type of ['Reserve', 'Close'])
      expect(await wait(b.ask('shop@a', { type, item: 'tea' }))).toEqual({ type: 'Done' });
  });

  it('has taken an event for which it also runs an action', async () => {
    const { actor, wait } = await start(child, [() => {}]);
    expect((await wait(actor.dispatch({ type: 'Reserve' }))).outcome).toEqual({ taken: true });
  });

  it('lets a callback answer an ask', async () => {
    const src = fromCallback(({ receive }) =>
      receive((event) => a.send(senderOf(event) as never, { type: 'Done' } as never)),
    );
    const { a, b, wait } = await start({ id: 'child', src });
    expect(await wait(b.ask('shop@a', { type: 'Reserve' }))).toEqual({ type: 'Done' });
  });
});

it('fromAsk fails if its event is not taken', async () => {
  const { a, b, wait } = await twoNodes();
  await a.spawn('stock', stockWith());
  const buyer = createMachine({
    context: { code: '' },
    initial: 'asking',
    states: {
      asking: {
        invoke: {
          src: fromAsk(),
          input: { to: 'stock@a', message: { type: 'Reserve' } },
          onError: { target: 'failed', actions: assign({ code: ({ event }) => Object(event.error).code }) },
        },
      },
      failed: { type: 'final' },
    },
    output: ({ context }) => context.code,
  });
  expect(await wait(toPromise(await b.spawn('buyer', buyer)))).toBe('EVENT_NOT_TAKEN');
});

it('a protocol gives a dispatch its outcome, and may ignore an ask', async () => {
  const { a, wait } = await twoNodes();
  const actor = await wait(a.spawn('counter', counter, { input: {} }));
  const unknown = { type: 'Unknown' as string };
  expect((await wait(actor.dispatch({ type: 'Add', amount: 1 }))).outcome).toEqual({ taken: true });
  expect((await wait(actor.dispatch(unknown))).outcome).toEqual({ taken: false, guards: [] });
  await expect(wait(a.ask(actor.address, unknown, { timeoutMs: 50 }))).rejects.toMatchObject({ code: 'ASK_TIMEOUT' });
});
