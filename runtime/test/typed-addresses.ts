// Messages that the compiler must accept or refuse. `npm run check:types` checks this file; nothing runs it.
import {
  type Address,
  type AddressOf,
  defineProtocol,
  fromAsk,
  fromRegistry,
  fromWatch,
  type Message,
  type RegistryChanged,
  senderOf,
  sendToActor,
  singletonAddress,
} from '@synod/protocol';
import { expectTypeOf } from 'vitest';
import { type AnyStateMachine, assign, setup } from 'xstate';
import type { Actor, System } from '../src/index.ts';
import type { counterMachine } from './support.ts';

type StockEvent = { type: 'Reserve'; item: string } | { type: 'Close' };
type Reserved = { type: 'Reserved'; left: number };

const stock = setup({ types: { events: {} as StockEvent } }).createMachine({});

const one: AddressOf<typeof stock> = 'stock@b';
const byEvents: AddressOf<StockEvent> = one;
const ofProtocol: AddressOf<typeof counterMachine> = 'counter@b';
// @ts-expect-error The addresses of different machines differ.
export const other: AddressOf<{ type: 'Ring' }> = one;
export const plain: Address = one;

interface Context {
  readonly one: AddressOf<typeof stock> | undefined;
  readonly all: readonly AddressOf<typeof stock>[];
  readonly item: string;
}

export const order = setup({
  types: { context: {} as Context, events: {} as { type: 'GO' } | RegistryChanged<typeof stock> },
  actors: { ask: fromAsk<typeof stock, Reserved>(), anyAsk: fromAsk(), watch: fromWatch(), follow: fromRegistry() },
}).createMachine({
  context: { one, all: [], item: 'tea' },
  entry: [
    sendToActor(one, { type: 'Reserve', item: 'tea' }),
    sendToActor(byEvents, ({ context }) => ({ type: 'Reserve', item: context.item })),
    sendToActor(({ context }) => context.one, { type: 'Close' }),
    sendToActor(({ context }) => context.all, { type: 'Close' }),
    sendToActor(ofProtocol, { type: 'Add', amount: 1 }),
    sendToActor('any@b', { type: 'Anything', with: 1 }),
    sendToActor(['any@b', 'any@c'], ({ context }) => ({ type: 'Anything', with: context.item })),
    sendToActor(({ event }) => senderOf(event), { type: 'Anything', with: 1 }),
    // @ts-expect-error A misspelt event.
    sendToActor(one, { type: 'Reserv', item: 'tea' }),
    // @ts-expect-error A missing field.
    sendToActor(one, { type: 'Reserve' }),
    // @ts-expect-error A misspelt event from a function.
    sendToActor(byEvents, ({ context }) => ({ type: 'Reserv', item: context.item })),
    // @ts-expect-error A misspelt event for an address in the context.
    sendToActor(({ context }) => context.one, { type: 'Clos' }),
    // @ts-expect-error A misspelt event for a list.
    sendToActor(({ context }) => context.all, { type: 'Clos' }),
    // @ts-expect-error A message has a type.
    sendToActor('any@b', { with: 1 }),
    // @ts-expect-error The sender is no field of the event.
    sendToActor(({ event }) => event.from, { type: 'Anything' }),
  ],
  on: { RegistryChanged: { actions: assign({ all: ({ event }) => event.actors }) } },
  invoke: [
    {
      src: 'ask',
      input: ({ context }) => ({ to: one, message: { type: 'Reserve', item: context.item } }),
      onDone: { actions: ({ event }) => expectTypeOf(event.output).toEqualTypeOf<Reserved>() },
    },
    { src: 'anyAsk', input: { to: one, message: { type: 'Anything', with: 1 }, timeoutMs: 1 } },
    { src: 'watch', input: { actor: one } },
    { src: 'follow', input: { name: 'stock' } },
    // @ts-expect-error A misspelt request.
    { src: 'ask', input: { to: one, message: { type: 'Clos' } } },
  ],
});

export async function fromTheApp(system: System, untyped: Actor, passedOn: Message, event: StockEvent): Promise<void> {
  system.send(one, { type: 'Reserve', item: 'tea' });
  system.send(byEvents, event);
  system.send(ofProtocol, { type: 'Add', amount: 1 });
  system.send(one, passedOn);
  system.send(untyped.address, { type: 'Anything', with: 1 });
  system.send(plain, { type: 'Anything', with: 1 });
  // @ts-expect-error A misspelt event.
  system.send(one, { type: 'Reserv', item: 'tea' });
  // @ts-expect-error A missing field.
  system.send(one, { type: 'Reserve' });
  // @ts-expect-error A field of the wrong type.
  system.send(ofProtocol, { type: 'Add', amount: '1' });
  // @ts-expect-error A field that the event does not have.
  system.send(one, { type: 'Close', item: 'tea' });
  // @ts-expect-error A misspelt event for a singleton.
  system.send(singletonAddress<typeof stock>('stock'), { type: 'Clos' });

  expectTypeOf(await system.ask(one, { type: 'Close' }, { timeoutMs: 1 })).toEqualTypeOf<Message>();
  expectTypeOf(await system.ask<Reserved>(one, { type: 'Reserve', item: 'tea' })).toEqualTypeOf<Reserved>();
  const reply: Reserved = await system.ask(one, { type: 'Reserve', item: 'tea' });
  await system.ask(one, passedOn);
  await system.ask(plain, reply);
  // @ts-expect-error A misspelt request.
  await system.ask(one, { type: 'Clos' });
  // @ts-expect-error A missing field, with a typed reply.
  const _: Reserved = await system.ask(one, { type: 'Reserve' });
}

export function forAnyMachine<TMachine extends AnyStateMachine>(system: System, actor: Actor<TMachine>, any: Message) {
  system.send(actor.address, any);
  return system.ask(actor.address, any);
}

export async function handles(system: System): Promise<Actor> {
  const actor = await system.spawn('stock', stock);
  expectTypeOf((await actor.dispatch({ type: 'Close' })).outcome.taken).toEqualTypeOf<boolean>();
  // @ts-expect-error The address of a spawned actor has its type.
  sendToActor(actor.address, { type: 'Clos' });
  // @ts-expect-error So has that of a remote one.
  sendToActor(system.at('b').actor<typeof stock>('stock').address, { type: 'Clos' });
  sendToActor(system.at('b').actor('stock').address, { type: 'Anything', with: 1 });
  const seeded = setup({ types: { input: {} as { seed: number; size: number } } }).createMachine({});
  // @ts-expect-error Only a protocol gets a seed.
  await system.spawn('seeded', seeded, { input: { size: 1 } });
  await system.spawn('seeded', seeded, { input: { size: 1, seed: 1 } });
  await system.spawn('seeded', defineProtocol({ name: 'seeded', machine: seeded, messages: {} }), {
    input: { size: 1 },
  });
  return actor;
}
