/** @module-tag slow */

import { type Address, fromAsk, fromRegistry, fromWatch, senderOf, sendToActor } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyActorLogic, type AnyStateMachine, assign, createActor, createMachine, setup } from 'xstate';
import { createMemoryNetwork } from '../src/index.ts';
import { crashable } from './support.ts';

/** Invokes `src`, and keeps what comes of it. */
const invoking = (src: AnyActorLogic, input: unknown, entry: unknown = []): AnyStateMachine =>
  setup({ actors: { src } }).createMachine({
    context: { events: [] },
    initial: 'waiting',
    states: {
      waiting: {
        entry: entry as never,
        invoke: {
          src: 'src',
          input,
          onDone: { target: 'done', actions: assign({ output: ({ event }) => event.output }) },
          onError: { target: 'failed', actions: assign({ code: ({ event }) => Object(event.error).code }) },
        },
        on: {
          Terminated: { actions: assign({ events: ({ context, event }) => [...context.events, event] }) },
          LEAVE: 'left',
        },
      },
      done: {},
      failed: {},
      left: {},
    },
  });

/** Notes each request, and answers the last one on `ANSWER`. */
const stock: AnyStateMachine = createMachine({
  context: { seen: [] },
  on: {
    '*': {
      actions: assign(({ context, event }) => ({ seen: [...context.seen, event.type], asker: senderOf(event) })),
    },
    ANSWER: { actions: sendToActor(({ context }) => context.asker, { type: 'Reserved', left: 2 }) },
  },
});

const RESERVE = { to: 'stock@b', message: { type: 'Reserve' } };

async function twoNodes() {
  const network = createMemoryNetwork();
  const b = await crashable(undefined, { node: 'b', transport: network.transport() });
  // Each start of the node gets a new transport.
  const a = await crashable(undefined, {
    clock: b.clock,
    get transport() {
      return network.transport();
    },
  });
  return { a, b, pass: (ms = 10) => b.clock.advance(ms), shop: await b.system.spawn('stock', stock) };
}

describe.each([false, true])('with persist: %s', (persist) => {
  it('fromAsk finishes with the reply of an actor on another node', async () => {
    const { a, pass, shop } = await twoNodes();
    const order = await a.system.spawn('order', invoking(fromAsk(), RESERVE), { persist });
    await pass();
    shop.send({ type: 'ANSWER' });
    await pass();
    expect(order.getSnapshot()).toMatchObject({ value: 'done', context: { output: { type: 'Reserved', left: 2 } } });
  });

  it('fromAsk does not overtake the messages of its step', async () => {
    const { a, pass, shop } = await twoNodes();
    await a.system.spawn('order', invoking(fromAsk(), RESERVE, sendToActor('stock@b', { type: 'Open' })), { persist });
    await pass();
    expect(shop.getSnapshot().context.seen).toEqual(['Open', 'Reserve']);
  });

  it.each([
    ['ASK_TIMEOUT', { ...RESERVE, timeoutMs: 50 }],
    ['ACTOR_UNKNOWN', { ...RESERVE, to: 'nobody@b' }],
    ['ADDRESS_INVALID', { ...RESERVE, to: undefined }],
    ['ADDRESS_INVALID', undefined],
    ['MESSAGE_INVALID', { to: 'stock@b' }],
    ['OPTION_UNKNOWN', { ...RESERVE, timeout: 50 }],
  ])('fromAsk fails with %s', async (code, input) => {
    const { a, pass } = await twoNodes();
    const order = await a.system.spawn('order', invoking(fromAsk(), input), { persist });
    await pass(100);
    expect(order.getSnapshot()).toMatchObject({ value: 'failed', context: { code } });
  });

  it('a request ends with its state, and a late reply is ignored', async () => {
    const { a, pass, shop } = await twoNodes();
    const order = await a.system.spawn('order', invoking(fromAsk(), { ...RESERVE, timeoutMs: Infinity }), { persist });
    const dropped: string[] = [];
    a.system.trace$.subscribe((record) => record.type === 'drop' && dropped.push(String(record.message)));
    await pass();
    await order.dispatch({ type: 'LEAVE' });
    shop.send({ type: 'ANSWER' });
    await pass();
    expect([order.getSnapshot().value, dropped, a.log]).toEqual(['left', ['Reserved'], []]);
  });

  it('fromWatch sends Terminated and finishes when its actor has ended', async () => {
    const { a, pass, shop } = await twoNodes();
    const order = await a.system.spawn('order', invoking(fromWatch(), { actor: shop.address }), { persist });
    await pass();
    expect(order.getSnapshot().value).toBe('waiting');
    await shop.stop();
    await pass();
    const events = [{ type: 'Terminated', actor: 'stock@b', reason: 'stopped' }];
    expect(order.getSnapshot()).toMatchObject({ value: 'done', context: { events } });
  });

  it('fromWatch finishes at once for an actor that does not exist', async () => {
    const { a, pass } = await twoNodes();
    const order = await a.system.spawn('order', invoking(fromWatch(), { actor: 'nobody@a' }), { persist });
    await pass();
    expect(order.getSnapshot()).toMatchObject({ value: 'done', context: { events: [{ reason: 'unknown' }] } });
  });

  it.each([
    ['ADDRESS_INVALID', fromWatch(), { actor: 'stock' as Address }],
    ['MEMBERSHIP_REQUIRED', fromRegistry(), { name: 'worker' }],
  ])('an observable fails with %s', async (code, src, input) => {
    const { a, pass } = await twoNodes();
    const order = await a.system.spawn('order', invoking(src, input), { persist });
    await pass();
    expect(order.getSnapshot()).toMatchObject({ value: 'failed', context: { code } });
  });
});

describe.each(['crash', 'shutdown'])('after a %s, a persisted actor', (how) => {
  async function restarted(a: Awaited<ReturnType<typeof crashable>>, machine: AnyStateMachine) {
    // The stop of a system ends its requests and its other actors, while this one still takes its mailbox.
    a.system.send('order@a', { type: 'OTHER' });
    if (how === 'shutdown') await Promise.all([a.system.shutdown(), a.clock.advance(0)]);
    await a.restart();
    await a.system.spawn('local', stock);
    return a.system.spawn('order', machine, { persist: true });
  }

  it('asks again', async () => {
    const { a, pass, shop } = await twoNodes();
    const machine = invoking(fromAsk(), RESERVE);
    await a.system.spawn('order', machine, { persist: true });
    await pass();
    const order = await restarted(a, machine);
    await pass(1_000);
    shop.send({ type: 'ANSWER' });
    await pass();
    expect([order.getSnapshot().value, shop.getSnapshot().context.seen]).toEqual(['done', ['Reserve', 'Reserve']]);
  });

  it('watches again', async () => {
    const { a, pass } = await twoNodes();
    const machine = invoking(fromWatch(), { actor: 'local@a' });
    await a.system.spawn('local', stock);
    await a.system.spawn('order', machine, { persist: true });
    const order = await restarted(a, machine);
    await pass();
    expect(order.getSnapshot().value).toBe('waiting');
    await a.system.stop('local');
    await pass();
    expect(order.getSnapshot()).toMatchObject({ value: 'done', context: { events: [{ actor: 'local@a' }] } });
  });
});

it.each([
  ['fromAsk', fromAsk(), RESERVE],
  ['fromWatch', fromWatch(), { actor: 'stock@b' }],
  ['fromRegistry', fromRegistry(), { name: 'worker' }],
])('%s fails with HOST_REQUIRED under createActor', async (_, src, input) => {
  const actor = createActor(invoking(src, input)).start();
  await expect.poll(() => actor.getSnapshot().context.code).toBe('HOST_REQUIRED');
});
