import { assert, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import {
  type ApplyOrRelease,
  apply,
  type Lock,
  lock,
  type Operations,
  type ResourceAnswer,
  release,
} from './messages.ts';
import { resourceStory } from './story.ts';

// The accounts of one node, under strict two-phase locking (Gray 1978; BHG).
// Transactions never wait for a lock: a conflicting request is refused, so there are no deadlocks.

interface ResourceDurable {
  readonly balances: Readonly<Record<string, number>>;
  /** Each transaction's operations on the accounts that it has locked. */
  readonly held: Readonly<Record<string, Operations>>;
}

export type ResourceContext = ResourceDurable;

export interface ResourceInput extends HostInput<ResourceDurable> {
  readonly balances: Readonly<Record<string, number>>;
}

const { types, guard, act } = rulesFor<{
  context: ResourceContext;
  event: Received<Lock | ApplyOrRelease>;
  input: ResourceInput;
  message: ResourceAnswer;
  emitted: never;
}>();

const without = (held: ResourceContext['held'], transaction: string): ResourceContext['held'] => {
  const { [transaction]: _, ...rest } = held;
  return rest;
};

const guards = {
  /** No other transaction holds one of the accounts, and none would go below 0. */
  canHold: guard('Lock', ({ balances, held }, { transaction, operations }) =>
    Object.entries(operations).every(
      ([account, amount]) =>
        (balances[account] ?? 0) + amount >= 0 &&
        Object.entries(held).every(([other, theirs]) => other === transaction || !(account in theirs)),
    ),
  ),
};

const actions = {
  lock: act('Lock', ({ held }, { transaction, operations }) => ({
    change: { held: { ...held, [transaction]: operations } },
    reply: { type: 'Locked' },
  })),
  refuse: act('Lock', () => ({ reply: { type: 'Refused' } })),
  apply: act('Apply', ({ balances, held }, { transaction }) => {
    const after = { ...balances };
    for (const [account, amount] of Object.entries(held[transaction] ?? {})) {
      after[account] = (after[account] ?? 0) + amount;
      assert((after[account] as number) >= 0, 'what was promised when the locks were granted can be done');
    }
    return { change: { balances: after, held: without(held, transaction) }, reply: { type: 'Done' } };
  }),
  release: act('Release', ({ held }, { transaction }) => ({
    change: { held: without(held, transaction) },
    reply: { type: 'Done' },
  })),
};

const resourceMachine = setup({ types, guards, actions }).createMachine({
  id: 'resource',
  context: ({ input: { balances, recovered } }) => ({
    balances: recovered?.balances ?? balances,
    held: recovered?.held ?? {},
  }),
  initial: 'open',
  states: {
    open: {
      description: 'Keeps accounts and their locks',
      on: {
        Lock: [
          { guard: 'canHold', actions: 'lock', description: 'Free, and enough there: grant' },
          { actions: 'refuse' },
        ],
        Apply: { actions: 'apply', description: 'Do what was promised, once' },
        Release: { actions: 'release' },
      },
    },
  },
});

/** The accounts of one node. */
export const resource = defineProtocol({
  name: 'two-phase-commit-resource',
  channels: 'lossy',
  machine: resourceMachine,
  messages: { Lock: lock, Apply: apply, Release: release },
  durable: ['balances', 'held'],
  view: { facts: { balances: '*balances', locks: '*held' }, badge: 'balance {balances}', story: resourceStory },
});
