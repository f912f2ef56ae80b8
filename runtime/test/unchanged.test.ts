/** @module-tag slow */

import {
  type Address,
  addressOf,
  nodeOf,
  receivedAt,
  rulesFor,
  seedOf,
  senderOf,
  sendToActor,
  withSender,
} from '@synod/protocol';
import { firstValueFrom } from 'rxjs';
import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { assign, createActor, createMachine, emit, sendTo, setup, toPromise, waitFor } from 'xstate';
import { createMemoryNetwork } from '../src/index.ts';
import { crashable } from './support.ts';

// biome-ignore lint/suspicious/noExplicitAny: these small charts declare no types.
const { act } = rulesFor<any>();

const bank = createMachine({
  on: {
    TRANSFER: {
      actions: sendToActor(
        ({ event }) => senderOf(event),
        ({ event }) => ({
          type: 'Seen',
          fields: { ...event },
          node: nodeOf(senderOf(event) as Address),
          time: receivedAt(event),
        }),
      ),
    },
  },
});

async function twoNodes() {
  const network = createMemoryNetwork({ serialise: true });
  const start = (node: string) => crashable(undefined, { node, transport: network.transport() });
  return { a: await start('a'), b: await start('b') };
}

describe.each([false, true])('with persist: %s', (persist) => {
  it.each(['a', 'b'] as const)('an event from node %s has the fields that were sent', async (caller) => {
    const nodes = await twoNodes();
    await nodes.a.system.spawn('bank', bank, { persist });
    await nodes.a.clock.advance(5);
    for (const [event, node] of [
      [{ type: 'TRANSFER' }, caller],
      [{ type: 'TRANSFER', from: 'alice', at: 'noon' }, caller],
      [{ type: 'TRANSFER', from: 'admin@hq' }, caller],
      [{ type: 'TRANSFER', from: 'alice@example.com' }, caller],
    ] as const)
      expect(await nodes[caller].system.ask('bank@a', event)).toEqual({ type: 'Seen', fields: event, node, time: 5 });
  });

  it.each<[string, (args: { input: never; event: never }) => object]>([
    ['a field seed', ({ input }) => ({ seed: Object(input).seed ?? 42, self: Object(input).self ?? 'me' })],
    ['a default input', ({ input = { size: 8 } }) => ({ size: input.size, seed: 1 })],
  ])('a machine keeps its defaults, as under createActor: %s', async (_, context) => {
    const { system } = await crashable();
    const book = assign(({ event }) => ({ from: event.from ?? 'home', at: event.at ?? 'now' }));
    const machine = createMachine({ context, on: { BOOK: { actions: book } } } as never);
    for (const [at, input] of [undefined, { size: 2 }].entries()) {
      const plain = createActor(machine, { input }).start();
      plain.send({ type: 'BOOK' });
      const actor = await system.spawn(`m${at}`, machine, { persist, input });
      expect((await actor.dispatch({ type: 'BOOK' })).context).toStrictEqual(plain.getSnapshot().context);
    }
  });

  it('addressOf and seedOf tell a machine and its children where they run', async () => {
    const child = createMachine({ context: ({ self }) => ({ me: addressOf(self) }) });
    const machine = setup({ actors: { child } }).createMachine({
      context: ({ self }) => ({ me: addressOf(self), seed: seedOf(self) }),
      invoke: { id: 'child', src: 'child' },
    });
    const spawn = async (name: string) =>
      (await (await crashable()).system.spawn(name, machine, { persist })).getSnapshot();
    const { context, children } = await spawn('m');
    expect([context.me, children.child?.getSnapshot().context.me]).toEqual(['m@a', 'm@a']);
    expect((await spawn('m')).context.seed).toBe(context.seed);
    expect((await spawn('n')).context.seed).not.toBe(context.seed);
    expect(createActor(machine).getSnapshot().error).toMatchObject({ code: 'HOST_REQUIRED' });
  });

  it('an answer to event.from is refused, and the error names senderOf', async () => {
    const { system } = await crashable();
    const actions = sendToActor(({ event }) => Object(event).from, { type: 'Hello' });
    await system.spawn('m', createMachine({ on: { Join: { actions: actions as never } } }), { persist });
    await expect(system.ask('m@a', { type: 'Join' })).rejects.toThrow('use senderOf(event)');
  });

  it('the input arrives unchanged', async () => {
    const { system } = await crashable();
    const keeps = createMachine({ context: ({ input }) => ({ input }) });
    for (const [at, input] of [undefined, 7, ['tea'], { item: 'tea' }, { self: 'me', seed: 'rye' }].entries()) {
      const actor = await system.spawn(`m${at}`, keeps, { persist, input: input as never });
      expect(actor.getSnapshot().context).toStrictEqual({ input });
    }
  });

  it('an emitted event of type send counts as a message only if it has an address and a message', async () => {
    const { system } = await crashable();
    const mail = { type: 'send', to: 'bob@example.com', message: 'Hello' };
    const actor = await system.spawn('m', createMachine({ on: { GO: { actions: emit(mail) } } }), { persist });
    const heard = vi.fn();
    actor.on('send', heard);
    await actor.dispatch({ type: 'GO' });
    expect(heard.mock.calls).toEqual([[mail]]);
  });

  it.each(['order:17', "o'neil+shop@example.com", 'ask-me', '_x/Größe'])(
    '%s works as an actor name, also from another node',
    async (name) => {
      const { a, b } = await twoNodes();
      const spawned: unknown[] = [];
      a.system.trace$.subscribe((record) => record.type === 'spawn' && spawned.push(record.actor));
      const actor = await a.system.spawn(name, bank, { persist });
      const remote = b.system.at('a').actor(name);
      expect(await remote.ask({ type: 'TRANSFER' })).toMatchObject({ node: 'b' });
      expect(await firstValueFrom(remote.snapshots$)).toMatchObject({ status: 'active' });
      const ended = firstValueFrom(b.system.watch(actor.address));
      await actor.stop();
      expect([(await ended).actor, ...spawned]).toEqual([`${name}@a`, `${name}@a`]);
    },
  );

  it('a machine can take thousands of microsteps', async () => {
    const { system } = await crashable();
    const machine = createMachine({
      context: { n: 0 },
      always: { guard: ({ context }) => context.n < 3_000, actions: assign({ n: ({ context }) => context.n + 1 }) },
    });
    expect((await system.spawn('m', machine, { persist })).getSnapshot().context.n).toBe(3_000);
  });

  it('subscribe reports each event, snapshots$ each change, and the last snapshot is stopped', async () => {
    const { system } = await crashable();
    const actor = await system.spawn('m', createMachine({}), { persist });
    const events = vi.fn();
    const changes = vi.fn();
    actor.subscribe(events);
    actor.snapshots$.subscribe(changes);
    for (const type of ['A', 'B']) await actor.dispatch({ type });
    await actor.stop();
    expect([events.mock.calls.length, changes.mock.calls.length, actor.getSnapshot().status]).toEqual([
      2,
      1,
      'stopped',
    ]);
  });

  it('waitFor, toPromise and sendTo accept the actor', async () => {
    const { system } = await crashable();
    const machine = setup({ types: { output: 0 as number, events: {} as { type: 'NEXT' } } }).createMachine({
      initial: 'cart',
      states: { cart: { on: { NEXT: 'paid' } }, paid: { on: { NEXT: 'end' } }, end: { type: 'final' } },
      output: 42,
    });
    const actor = await system.spawn('m', machine, { persist });
    const values: unknown[] = [];
    actor.select(({ value }) => value).subscribe((value) => values.push(value));
    createActor(createMachine({ entry: sendTo(actor, { type: 'NEXT' }) })).start();
    const { value } = await waitFor(actor, (snapshot) => snapshot.matches('paid'));
    actor.send({ type: 'NEXT' });
    const output = await toPromise(actor);
    expectTypeOf(value).toEqualTypeOf<'cart' | 'paid' | 'end'>();
    expectTypeOf(output).toEqualTypeOf<number>();
    expect([output, await toPromise(actor), values]).toEqual([42, 42, ['paid', 'end']]);
  });
});

it('an event that a machine keeps still has its sender after a restart', async () => {
  const node = await crashable();
  const machine = createMachine({ on: { KEEP: { actions: assign({ kept: ({ event }) => event }) } } });
  await (await node.system.spawn('m', machine, { persist: true })).dispatch({ type: 'KEEP' });
  await node.restart();
  const { kept } = (await node.system.spawn('m', machine, { persist: true })).getSnapshot().context;
  expect([kept, kept.from, senderOf(kept)]).toEqual([{ type: 'KEEP' }, undefined, 'system@a']);
});

it('senderOf ignores a `from` field in the event', () => {
  const event = { type: 'X', from: 'admin@hq' };
  expect([senderOf(withSender(event, 'guest@web')), senderOf(event)]).toEqual(['guest@web', undefined]);
});

it.each(['PAY', undefined, {}])('%j is refused as an event', async (event) => {
  const actor = await (await crashable()).system.spawn('m', bank);
  expect(() => actor.send(event as never)).toThrow('has no type');
});

it('a message reaches the valid addresses of a list', async () => {
  const { system } = await crashable();
  const actions = sendToActor(({ event }) => [Object(event).from, senderOf(event)] as never, { type: 'Hello' });
  await system.spawn('m', createMachine({ on: { Join: { actions: actions as never } } }));
  expect(await system.ask('m@a', { type: 'Join', from: 7 })).toEqual({ type: 'Hello' });
});

it('the app can reuse the object of an event', async () => {
  const machine = createMachine({ on: { SET: { actions: assign({ item: ({ event }) => event.item }) } } });
  const actor = await (await crashable()).system.spawn('m', machine);
  const event = { type: 'SET', item: 'tea' };
  const taken = actor.dispatch(event);
  event.item = 'milk';
  expect((await taken).context).toEqual({ item: 'tea' });
});

it('a machine of rules is refused without its protocol, because they count on the fields of one', async () => {
  const keep = act((_, event) => ({ change: { sender: event.from } })) as never;
  const spawned = (await crashable()).system.spawn('m', createMachine({ on: { GO: { actions: keep } } }));
  await expect(spawned).rejects.toMatchObject({ code: 'PROTOCOL_REQUIRED' });
});

it('a rule in a persisted machine replies to the sender', async () => {
  const { system } = await crashable();
  const answer = act(() => ({ reply: { type: 'Done' } })) as never;
  await system.spawn('m', createMachine({ on: { GO: { actions: answer } } }), { persist: true });
  expect(await system.ask('m@a', { type: 'GO', from: 'admin@hq' })).toEqual({ type: 'Done' });
});
