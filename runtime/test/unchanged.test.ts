/** @module-tag slow */

import { nodeOf, receivedAt, rulesFor, senderOf, sendToActor, withSender } from '@synod/protocol';
import { firstValueFrom } from 'rxjs';
import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import {
  type AnyEventObject,
  and,
  assign,
  createActor,
  createMachine,
  emit,
  sendTo,
  setup,
  toPromise,
  waitFor,
} from 'xstate';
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
          node: nodeOf(event.from ?? ''),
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
      [{ type: 'TRANSFER', from: 'alice', at: 'noon' }, ''],
    ] as const)
      expect(await nodes[caller].system.ask('bank@a', event)).toEqual({ type: 'Seen', fields: event, node, time: 5 });
  });

  it('a peer cannot put another address in event.from, unless the machine has no host fields', async () => {
    const { a, b } = await twoNodes();
    await a.system.spawn('old', bank, { persist });
    await a.system.spawn('new', bank, { persist, hostFields: false });
    const ask = (name: string, from: unknown) => b.system.ask(`${name}@a`, { type: 'TRANSFER', from });
    expect(await ask('old', 'admin@hq')).toMatchObject({ node: 'b' });
    expect(a.log).toMatchObject([{ code: 'SENDER_REPLACED' }]);
    for (const from of ['alice@example.com', ' @hq', ['admin@hq']])
      await expect(ask('old', from)).rejects.toMatchObject({ code: 'MESSAGE_INVALID' });
    expect(await ask('new', 'alice@example.com')).toMatchObject({ fields: { from: 'alice@example.com' } });
    expect(await a.system.ask('new@a', { type: 'TRANSFER' })).toMatchObject({ node: '' });
  });

  it('the input arrives unchanged, and a machine can still read input.self and input.seed', async () => {
    const { system } = await crashable();
    const keeps = createMachine({ context: ({ input }) => ({ input }) });
    for (const [at, input] of [undefined, 7, ['tea'], { item: 'tea' }, { self: 'me', seed: 'rye' }].entries()) {
      const actor = await system.spawn(`m${at}`, keeps, { persist, input: input as never });
      expect(actor.getSnapshot().context).toStrictEqual({ input });
    }
    const contextOf = ({ self, seed }: Record<string, unknown>) => ({ self, seed });
    const reads = createMachine({ context: ({ input }) => contextOf(input as never) });
    const actor = await system.spawn('reads', reads, { persist });
    expect(actor.getSnapshot().context).toEqual({ self: 'reads@a', seed: expect.any(Number) });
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
  expect([kept, kept.from, senderOf(kept)]).toEqual([{ type: 'KEEP' }, 'system@a', 'system@a']);
});

it('senderOf ignores a `from` field in the event', () => {
  const event = { type: 'X', from: 'admin@hq' };
  expect([senderOf(withSender(event, 'guest@web')), senderOf(event)]).toEqual(['guest@web', undefined]);
});

it.each(['PAY', undefined, {}])('%j is refused as an event', async (event) => {
  const actor = await (await crashable()).system.spawn('m', bank);
  expect(() => actor.send(event as never)).toThrow('has no type');
});

const field = 'from';
const isLocal = (event: AnyEventObject) => event.from === 'system@a';

it.each<(args: { event: AnyEventObject }) => boolean>([
  ({ event }) => event.from === 'system@a',
  ({ event: { at } }) => at === 0,
  ({ event }) => event[field] === 'system@a',
  ({ event }) => isLocal(event),
  ({ event: renamed }) => isLocal(renamed),
  ({ ...rest }) => isLocal(rest.event),
  (args) => isLocal(args.event),
])('a compiled machine can read the sender and the time with %s', async (guard) => {
  const machine = setup({ guards: { guard } }).createMachine({
    initial: 'a',
    states: { a: { on: { GO: { guard: and(['guard']), target: 'b' } } }, b: {} },
  });
  const actor = await (await crashable()).system.spawn('m', machine);
  expect((await actor.dispatch({ type: 'GO' })).value).toBe('b');
});

it('a message reaches the valid addresses of a list', async () => {
  const { system } = await crashable();
  const actions = sendToActor(({ event }) => [event.from, senderOf(event)] as never, { type: 'Hello' });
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

it('a machine whose actions are protocol rules receives events in the same form as a protocol', async () => {
  const keep = act((_, event) => ({ change: { ...event } })) as never;
  const actor = await (await crashable()).system.spawn('m', createMachine({ on: { GO: { actions: keep } } }));
  expect((await actor.dispatch({ type: 'GO', from: 'alice' })).context).toEqual({
    type: 'GO',
    from: 'system@a',
    at: 0,
  });
});
