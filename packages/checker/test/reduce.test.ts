/** @module-tag slow */

import {
  type Address,
  type CheckConfiguration,
  inRole,
  type NodeView,
  type Property,
  type Received,
  type SendEvent,
  Sequence,
  send,
} from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import type { Roles } from '@synod/protocol/internal/verify';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { type CheckOptions, check } from '../src/index.ts';
import { applyRenaming } from '../src/reduce/renaming.ts';
import { heard, property, talk, roles as talkers } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

// Interchangeable voters: each notifies the others once, and records who notified it.

interface VoterContext {
  readonly self: Address;
  readonly peers: readonly Address[];
  readonly voters: readonly Address[];
}

interface VoterInput {
  readonly self: Address;
  readonly peers: readonly Address[];
}

type Vote = { readonly type: 'Vote' };

const voter = setup({
  types: {
    context: {} as VoterContext,
    input: {} as VoterInput,
    events: {} as { readonly type: 'vote' } | Received<Vote>,
    emitted: {} as SendEvent<Vote>,
  },
  guards: { isHeld: ({ context }) => context.voters.length >= context.peers.length },
  actions: {
    tell: send(({ context }) => ({ to: context.peers, message: { type: 'Vote' } })),
    note: assign(({ context, event }) => ({
      voters: 'from' in event ? [...new Set([...context.voters, event.from])].sort() : context.voters,
    })),
  },
}).createMachine({
  id: 'voter',
  context: ({ input: { self, peers } }) => ({ self, peers, voters: [] }),
  initial: 'silent',
  states: { silent: { on: { vote: { target: 'said', actions: 'tell' } } }, said: {} },
  on: { Vote: { actions: 'note' } },
});

/** A voter whose behaviour depends on its name. */
const proud = voter.provide({
  actions: {
    note: assign(({ context }) => ({ voters: context.self === 'voter@n2' ? context.peers : context.voters })),
  },
});

const rolesWith = (machine: typeof voter): Roles => ({
  voter: toyProtocol({ name: 'voter', machine, messages: {} }),
});

const election = (count: number, more: Partial<CheckConfiguration> = {}): CheckConfiguration => {
  const all = Array.from({ length: count }, (_, index): Address => `voter@n${index + 1}`);
  return {
    members: all.map((address) => ({
      address,
      role: 'voter',
      input: { peers: all.filter((peer) => peer !== address) },
    })),
    requests: all.map((to) => ({ to, event: { type: 'vote' } })),
    properties: [
      property('sometimes', 'everyone has heard everyone', (nodes) =>
        voters(nodes).every((each) => each === count - 1),
      ),
      property('always', 'nobody hears itself', (nodes) => voters(nodes).every((each) => each < count)),
      property('always', 'nobody hears two', (nodes) => voters(nodes).every((each) => each < 2)),
    ],
    symmetry: { nodes: all.map((each) => each.slice(each.indexOf('@') + 1)), sets: ['peers', 'voters'] },
    ...more,
  };
};

const voters = (nodes: readonly NodeView[]): number[] =>
  inRole<VoterContext>(nodes, 'voter').map(({ context }) => context.voters.length);

const summary = (configuration: CheckConfiguration, roles: Roles, options: CheckOptions) => {
  const { distinct, depth, properties } = check(configuration, roles, options);
  return { distinct, depth, verdicts: properties.map(({ verdict }) => verdict) };
};

describe('symmetry', () => {
  it('renames the entries of a log and keeps their indices', () => {
    const words = { names: new Map([['n1', 'n2']]), shift: 0, ordered: new Set<string>(), sets: new Set<string>() };
    const log = Sequence.from([{ by: 'n1' }, { by: 'n3' }], 5);
    expect(canonical(applyRenaming(log, words))).toBe(canonical(Sequence.from([{ by: 'n2' }, { by: 'n3' }], 5)));
  });

  it.each([
    ['three voters', election(3)],
    ['four voters', election(4)],
    ['a voter that crashes', election(3, { faults: { crashes: 1 } })],
    ['a partition', election(3, { faults: { partitions: 1 } })],
    ['messages that may be lost', election(3, { network: { order: 'fifo', lossy: true } })],
  ])('merges exactly the states that differ by a permutation of nodes: %s', (_, configuration) => {
    const whole = summary(configuration, rolesWith(voter), { symmetry: false });
    const part = summary(configuration, rolesWith(voter), {});
    const orders = configuration.members.length === 3 ? 6 : 24;
    expect(part.verdicts).toEqual(whole.verdicts);
    expect(part.depth).toBe(whole.depth);
    expect(part.distinct).toBeGreaterThanOrEqual(whole.distinct / orders);
    expect(part.distinct).toBeLessThan((1.6 * whole.distinct) / orders);
  });

  it('reports counterexamples as concrete runs', () => {
    const { properties } = check(election(3), rolesWith(voter));
    const { verdict, trace } = properties.find(({ name }) => name === 'nobody hears two') ?? {};
    expect(verdict).toBe('violated');
    const last = trace?.steps.at(-1)?.text.split(' ');
    const told = trace?.steps.filter(({ text }) => text.startsWith(`${last?.[0]} receives`));
    expect(told).toHaveLength(2);
    expect(new Set(told?.map(({ text }) => text.split(' ').at(-1))).size).toBe(2);
  });

  it('is refused for nodes that are unknown or get different requests', () => {
    const unlike = election(3, { requests: [{ to: 'voter@n1', event: { type: 'vote' } }] });
    expect(() => check(unlike, rolesWith(voter))).toThrow('they have different actors or get different requests');
    const strange = election(3, { symmetry: { nodes: ['n1', 'n9'] } });
    expect(() => check(strange, rolesWith(voter))).toThrow(
      'Unknown node "n9" in "symmetry"; the nodes are n1, n2, n3.',
    );
  });

  it('is refused for machines that depend on node names', () => {
    expect(() => check(election(4), rolesWith(proud as typeof voter))).toThrow('are not interchangeable');
  });
});

describe('symmetry of what a model asks', () => {
  const roles = rolesWith(voter);
  const said = (nodes: readonly NodeView[]) =>
    nodes.flatMap(({ node, value }) => (value === 'said' ? node : [])).join();
  const asking = (only: Property) => ({ properties: [only] });
  const notSaid = (names: string) => asking(property('always', 'P', (nodes) => said(nodes) !== names));

  it.each<[string, string, Partial<CheckConfiguration>]>([
    ...['n1', 'n2', 'n3', 'n1,n2', 'n1,n3', 'n2,n3'].map((names): [string, string, Partial<CheckConfiguration>] => [
      `a property that names ${names}`,
      'the property "P"',
      notSaid(names),
    ]),
    [
      'a property that takes a node by its position',
      'the property "P"',
      asking(
        property('sometimes', 'P', ([a, b, c]) => [a, b, c].map((each) => each?.value).join() === 'silent,said,silent'),
      ),
    ],
    [
      'a property that names a node in a context',
      'the property "P"',
      asking(
        property('always', 'P', (nodes) =>
          inRole<VoterContext>(nodes, 'voter').every(({ context }) => context.voters.join() !== 'voter@n2'),
        ),
      ),
    ],
    [
      'a property of the network',
      'the property "P"',
      asking(property('always', 'P', (_, { inFlight }) => inFlight.map(({ to }) => to).join() !== 'voter@n2')),
    ],
    [
      'a property of a partition',
      'the property "P"',
      {
        faults: { partitions: 1 },
        ...asking(property('always', 'P', (_, { connected }) => connected('n1', 'n2'))),
      },
    ],
    [
      'a property of steps',
      'the property "P"',
      asking({ name: 'P', source: 'this test', kind: 'step', holds: (_, { node }) => node !== 'n2' }),
    ],
    ['a bound', '"within"', { within: (nodes) => said(nodes) !== 'n2' }],
    ['an assumption', '"requestMayCome"', { requestMayCome: ({ to }) => to !== 'voter@n2' }],
  ])('searches without symmetry for %s, and says so', (_, label, more) => {
    const configuration = election(3, more);
    expect(summary(configuration, roles, {})).toEqual(summary(configuration, roles, { symmetry: false }));
    expect(check(configuration, roles, { stopAtFirst: true, strict: true }).warnings).toEqual([
      {
        code: 'SETTING_UNUSED',
        subject: 'symmetry',
        message: expect.stringContaining(`${label} tells its nodes apart`),
      },
    ]);
  });

  it('searches without symmetry if only one node may use its timer', () => {
    const timed = setup({}).createMachine({
      initial: 'silent',
      states: { silent: { after: { 5: 'said' } }, said: {} },
    });
    const configuration = election(3, {
      requests: [],
      timerMayFire: ({ actor }) => actor === 'voter@n2',
      properties: [],
    });
    const { distinct, warnings } = check(configuration, rolesWith(timed as never));
    expect([distinct, warnings?.[0]?.message]).toEqual([2, expect.stringContaining('"timerMayFire" tells')]);
  });

  it('keeps symmetry for functions that treat all nodes alike', () => {
    const { warnings, restarts } = check(
      election(3, {
        faults: { partitions: 1 },
        requestMayCome: ({ to }, _, { inFlight }) => inFlight.every((each) => each.to !== to),
        properties: [
          property('always', 'P', (nodes, { connected }) =>
            nodes.every((a) => a.value === 'said' || nodes.every((b) => connected(a.node, b.node))),
          ),
          {
            name: 'Q',
            source: 'this test',
            kind: 'step',
            holds: (_, { actor, context }) => (context as VoterContext).self === actor,
          },
        ],
      }),
      roles,
    );
    expect([warnings, restarts]).toEqual([undefined, undefined]);
  });

  it('tests only swaps of five nodes, and says so', () => {
    const within = (nodes: readonly NodeView[]) => said(nodes) === '';
    const { properties } = check(election(5, { within, ...asking(property('always', 'P', () => true)) }), roles);
    expect(properties[0]).toMatchObject({ verdict: 'holds', message: expect.stringContaining('swaps of two nodes') });
    for (const name of ['n1', 'n3', 'n5'])
      expect(check(election(5, { within, ...notSaid(name) }), roles).properties[0]?.verdict).toBe('violated');
  });
});

describe('stale messages', () => {
  /** A receiver that keeps only the highest word, unlike the one in support.ts. */
  const highest = setup({
    types: {
      context: {} as { readonly heard: readonly number[] },
      events: {} as Received<{ readonly type: 'Word'; readonly number: number }>,
    },
    guards: { isNew: ({ context, event }) => event.number > (context.heard[0] ?? 0) },
    actions: { write: assign(({ event }) => ({ heard: [event.number] })) },
  }).createMachine({
    id: 'highest',
    context: { heard: [] },
    on: { Word: { guard: 'isNew', actions: 'write' } },
  });
  const roles: Roles = { ...talkers, hearing: toyProtocol({ name: 'highest', machine: highest, messages: {} }) };
  const model = (stale: (number: number, last: number) => boolean) =>
    talk(
      4,
      [
        property('always', 'at most 4', (nodes) => ['', '1', '2', '3', '4'].includes(heard(nodes))),
        property('sometimes', '2', (nodes) => heard(nodes) === '2'),
        property('always', 'not 3', (nodes) => heard(nodes) !== '3'),
      ],
      {
        stale: ({ role, context }, message) => {
          if (role !== 'hearing') return false;
          const last = (context as { readonly heard: readonly number[] }).heard[0] ?? 0;
          return stale((message as { readonly type: string; readonly number: number }).number, last);
        },
      },
    );

  it('are removed without changing any verdict', () => {
    const configuration = model((number, last) => number <= last);
    const whole = summary(configuration, roles, { reduction: false });
    const part = summary(configuration, roles, {});
    expect(part.verdicts).toEqual(whole.verdicts);
    // Any subset of k sent words may be in flight: Σ C(4,k)·2ᵏ. Without stale words, only those above the highest
    // received: Σ C(4,k)·(k+1).
    expect([whole.distinct, part.distinct]).toEqual([81, 48]);
  });

  it('are dropped in a counterexample that needs their space in an inbox', () => {
    const configuration = {
      ...model((number, last) => number <= last),
      network: { order: 'unordered', lossy: true, capacity: 2 } as const,
      properties: [property('always', 'not 4', (nodes) => heard(nodes) !== '4')],
    };
    const [result] = check(configuration, roles).properties;
    expect(result?.verdict).toBe('violated');
    expect(result?.trace?.trace.filter(({ type }) => type === 'drop')).toHaveLength(1);
  });

  it.each([
    [
      'that still changes the actor',
      (number: number, last: number) => number <= last + 1,
      'the message can still change the actor or make it send something',
    ],
    [
      'for a while only',
      (number: number, last: number) => number <= last && last < 3,
      'in a later state, it is no longer stale',
    ],
  ])('a message declared stale %s is reported', (_, stale, message) => {
    expect(() => check(model(stale), roles)).toThrow(message);
  });

  it('cannot be combined with both partitions and synchrony assumptions', () => {
    const configuration = { ...model(() => false), faults: { partitions: 1 }, timerMayFire: () => true };
    expect(() => check(configuration, roles)).toThrow('"stale" cannot be combined with "timerMayFire" and partitions');
  });
});
