/** @module-tag slow */

import { check } from '@synod/checker';
import {
  type Address,
  type CheckConfiguration,
  defineProtocol,
  inRole,
  type NodeView,
  type Protocol,
  type Received,
  replacing,
  rulesFor,
} from '@synod/protocol';
import type * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { abort, type CommitMessage, commit, preCommit, voteRequest } from '../src/three-phase-commit/messages.ts';
import { coordinator as plainCoordinator, quorumCoordinator } from '../src/three-phase-commit/protocol.ts';
import { prepare } from '../src/two-phase-commit/messages.ts';
import { coordinator } from '../src/two-phase-commit/protocol.ts';
import { DrivenMachine, engineOf } from './support/driven.ts';

interface Lock {
  /** The coordinators that have asked for the lock. The first one holds it, and the others wait. */
  readonly queue: readonly Address[];
}
type Message = CommitMessage | v.InferOutput<typeof prepare>;
interface Terms<Context> {
  context: Context;
  event: Received<Message>;
  input: unknown;
  message: Message;
  emitted: never;
}

const yes = { type: 'Vote', vote: 'yes' } as const;
const no = { type: 'Vote', vote: 'no' } as const;
const { types, act } = rulesFor<Terms<Lock>>();
const actions = {
  enqueue: act(['Prepare', 'VoteRequest'], ({ queue }, { from }) => ({
    change: { queue: [...queue, from] },
    send: { to: queue.length === 0 ? from : [], message: yes },
  })),
  acknowledge: act('PreCommit', () => ({ reply: { type: 'Ack', state: 'preCommit' } })),
  release: act(['Commit', 'Abort'], ({ queue }, { from }) => ({
    change: { queue: queue.filter((each) => each !== from) },
    send: { to: queue[0] === from ? queue.slice(1, 2) : [], message: yes },
  })),
};

/** A resource with one lock, for both protocols. It votes yes when the transaction has the lock. */
const resource = defineProtocol({
  name: 'waiting-resource',
  messages: { Prepare: prepare, VoteRequest: voteRequest, PreCommit: preCommit, Commit: commit, Abort: abort },
  durable: ['queue'],
  machine: setup({ types, actions }).createMachine({
    context: { queue: [] },
    on: {
      Prepare: { actions: 'enqueue' },
      VoteRequest: { actions: 'enqueue' },
      PreCommit: { actions: 'acknowledge' },
      Commit: { actions: 'release' },
      Abort: { actions: 'release' },
    },
  }),
});

const p1 = 'resource@p1' as const;
const p2 = 'resource@p2' as const;
const p3 = 'resource@p3' as const;
const c = 'coordinator@c' as const;
const d = 'coordinator@d' as const;

const waitsFor = (nodes: readonly NodeView[], waiter: Address, holder: Address): boolean =>
  inRole<Lock>(nodes, 'resource').some(({ context: { queue } }) => queue[0] === holder && queue.includes(waiter));
const areVoting = (nodes: readonly NodeView[]): boolean =>
  inRole(nodes, 'coordinator').every(({ value }) => value === 'preparing' || value === 'wait');

/** Two transactions on the same two resources. No timeout ends a deadlock. */
const contention: CheckConfiguration = {
  members: [
    ...[c, d].map((address) => ({ address, role: 'coordinator', input: { participants: [p1, p2], ordered: true } })),
    ...[p1, p2].map((address) => ({ address, role: 'resource', input: {} })),
  ],
  requests: [c, d].map((to) => ({ to, event: { type: 'coordinator.commit' } })),
  timerMayFire: () => false,
  properties: [
    {
      name: 'No Cycle',
      source: 'Gray 1978',
      kind: 'always',
      holds: (nodes) => !(waitsFor(nodes, c, d) && waitsFor(nodes, d, c)),
    },
    {
      name: 'One Waits',
      source: 'Gray 1978',
      kind: 'sometimes',
      holds: (nodes) => areVoting(nodes) && waitsFor(nodes, c, d),
    },
    {
      name: 'Both Commit',
      source: 'Gray 1978',
      kind: 'eventually',
      holds: (nodes) => inRole(nodes, 'coordinator').every(({ value }) => value === 'committing' || value === 'commit'),
    },
  ],
};

function violatedBy(protocol: Protocol): readonly string[] {
  const { complete, properties } = check(contention, { coordinator: protocol, resource });
  expect(complete).toBe(true);
  return properties.filter(({ verdict }) => verdict !== 'holds').map(({ name }) => name);
}

function begin({ machine }: Protocol, ordered: boolean) {
  const input = { self: c, participants: [p2, p1, p3], ordered };
  const driven = new DrivenMachine(engineOf(machine), input);
  return { driven, first: driven.tell({ type: 'coordinator.commit' }) };
}

describe.each([
  { name: '2PC', protocol: coordinator as Protocol, type: 'Prepare', action: 'sendPrepare' },
  { name: '3PC with quorums', protocol: quorumCoordinator as Protocol, type: 'VoteRequest', action: 'requestVotes' },
] as const)('ordered votes of $name', ({ protocol, type, action }) => {
  const requestsTo = (...all: Address[]) => all.map((to) => ({ to, message: { type } }));

  it('let no cycle of waits arise', () => {
    expect(violatedBy(protocol)).toEqual([]);
  });

  it('deadlock in a mutant that asks all at once', () => {
    const askAll = rulesFor<Terms<{ votes: Address[] }>>().act(({ votes }) => ({
      send: { to: votes.length === 0 ? [p1, p2] : [], message: { type } },
    }));
    expect(violatedBy(replacing({ [action]: askAll })(protocol))).toEqual(['No Cycle', 'Both Commit']);
  });

  it('are requested once each, with a new timeout', () => {
    const { driven, first } = begin(protocol, true);
    const timers = ['cancel voteTimeout', 'set voteTimeout'];
    expect(first.sends).toEqual(requestsTo(p2));
    expect(driven.deliver(p2, yes)).toMatchObject({ sends: requestsTo(p1), timers });
    expect(driven.deliver(p2, yes)).toMatchObject({ sends: [], timers: [] });
    expect(driven.deliver(p1, yes)).toMatchObject({ sends: requestsTo(p3), timers });
  });

  it('can be withdrawn until the last one has arrived', () => {
    const early = begin(protocol, true).driven;
    early.deliver(p2, yes);
    expect(early.deliver(p2, no).emits).toEqual([{ type: 'decided', decision: 'abort' }]);
    const late = begin(protocol, true).driven;
    for (const each of [p2, p1, p3]) late.deliver(each, yes);
    expect(late.deliver(p2, no).effects).toEqual([]);
  });

  it('need the input', () => {
    const { driven, first } = begin(protocol, false);
    expect(first.sends).toEqual(requestsTo(p2, p1, p3));
    expect(driven.deliver(p2, yes).effects).toEqual([]);
    expect(driven.context).not.toHaveProperty('ordered');
  });
});

it('3PC without quorums refuses ordered votes', () => {
  expect(() => begin(plainCoordinator, true)).toThrow('only a coordinator with quorums can be ordered');
});
