import {
  type Address,
  type CheckConfiguration,
  inRole,
  type NodeView,
  type Property,
  type Received,
  type SendEvent,
  send,
} from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import type { Roles } from '@synod/protocol/internal/verify';
import { assign, setup } from 'xstate';
import { type CheckOptions, type CheckResult, check } from '../src/index.ts';
import type { PropertyResult } from '../src/result.ts';
import { toyProtocol } from './toy-protocol.ts';

// A sender that sends 1, 2, … on request, and a receiver that stores them. The states are few enough to count by hand.

interface SayingContext {
  readonly self: Address;
  readonly to: Address;
  readonly last: number;
}

const saying = setup({
  types: {
    context: {} as SayingContext,
    input: {} as { readonly self: Address; readonly to: Address; readonly recovered?: { readonly last?: number } },
    events: {} as { readonly type: 'say' } | Received<{ readonly type: 'Heard' }>,
    emitted: {} as SendEvent<{ readonly type: 'Word'; readonly number: number }>,
  },
  actions: {
    count: assign(({ context }) => ({ last: context.last + 1 })),
    speak: send(({ context }) => ({ to: context.to, message: { type: 'Word', number: context.last } })),
  },
}).createMachine({
  id: 'saying',
  context: ({ input: { self, to, recovered } }) => ({ self, to, last: recovered?.last ?? 0 }),
  initial: 'idle',
  states: { idle: { on: { say: { actions: ['count', 'speak'] } } } },
});

interface HearingContext {
  readonly heard: readonly number[];
}

const hearing = setup({
  types: {
    context: {} as HearingContext,
    input: {} as { readonly recovered?: { readonly heard?: readonly number[] } },
    events: {} as Received<{ readonly type: 'Word'; readonly number: number }>,
  },
  actions: {
    write: assign(({ context, event }) => ({ heard: [...context.heard, event.number].slice(-3) })),
  },
}).createMachine({
  id: 'hearing',
  context: ({ input }) => ({ heard: input.recovered?.heard ?? [] }),
  initial: 'open',
  states: { open: { on: { Word: { actions: 'write' } } } },
});

/** A sender that sends each word before its step is durable. */
const hasty = saying.provide({
  actions: {
    speak: send(({ context }) => ({ to: context.to, message: { type: 'Word', number: context.last }, early: true })),
  },
});

export const roles: Roles = {
  saying: toyProtocol({ name: 'saying', machine: saying, messages: {}, durable: ['last'] }),
  hasty: toyProtocol({ name: 'hasty', machine: hasty, messages: {}, durable: ['last'] }),
  hearing: toyProtocol({ name: 'hearing', machine: hearing, messages: {} }),
};

export const mouth: Address = 'mouth@a';
export const ear: Address = 'ear@b';

/** Returns the words that the receiver has stored. */
export const heard = (nodes: readonly NodeView[]): string =>
  inRole<HearingContext>(nodes, 'hearing')
    .map(({ context }) => context.heard.join())
    .join();

/** Builds a model with these properties, in which the sender may send `times` `Word` messages. */
export const talk = (
  times: number,
  properties: readonly Property[],
  more: Partial<CheckConfiguration> = {},
): CheckConfiguration => ({
  members: [
    { address: mouth, role: 'saying', input: { to: ear } },
    { address: ear, role: 'hearing' },
  ],
  requests: Array.from({ length: times }, (_, index) => ({ to: mouth, event: { type: 'say', nth: index } })),
  properties,
  ...more,
});

export const property = (
  kind: 'always' | 'sometimes' | 'eventually' | 'deadlock',
  name: string,
  holds: StateProperty['holds'],
): Property => ({ name, source: 'this test', kind, holds });

/** Checks a model with one property, and returns its verdict with the full result. */
export function verdict(
  configuration: CheckConfiguration,
  options: CheckOptions = {},
): PropertyResult & { readonly result: CheckResult } {
  const result = check(configuration, roles, options);
  return { ...(result.properties[0] as PropertyResult), result };
}
