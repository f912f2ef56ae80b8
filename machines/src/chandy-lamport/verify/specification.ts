import {
  type Address,
  address,
  type CheckConfiguration,
  defineSpecification,
  type Evidence,
  inRole,
  type Member,
  type NodeView,
  type Property,
  replacing,
  upTo,
} from '@synod/protocol';
import { describeFirst, describeFirstPair, listOf } from '../../_shared/evidence.ts';
import { type Account, bank } from '../bank.ts';
import type { Transfer } from '../messages.ts';
import { recorder } from '../recorder.ts';
import { act, type RecorderContext, type SnapshotRecording } from '../rules.ts';
import { processCases, recorderCases } from './cases.ts';
import { lesson } from './lesson.ts';

type Cut = readonly (readonly [Address, SnapshotRecording<Account>])[];

const all = (count: number) => upTo(count).map((node) => address('process', `n${node}`));
const processes = (nodes: readonly NodeView[]) => inRole<RecorderContext<Account>>(nodes, 'process');

/** Safety is checked in this many of the latest snapshots after each step, so that a step of a long run stays cheap. */
const RECENT = 20;

/** The recorded states so far, by snapshot. `most` limits it to the latest snapshots. */
function cuts(nodes: readonly NodeView[], most = Number.POSITIVE_INFINITY): readonly Cut[] {
  const bySnapshot = new Map<string, Cut[number][]>();
  for (const { actor, context } of processes(nodes)) {
    const { recordings } = context;
    for (const snapshot in recordings) {
      const cut = bySnapshot.get(snapshot) ?? [];
      if (cut.length === 0) bySnapshot.set(snapshot, cut);
      cut.push([actor, recordings[snapshot] as SnapshotRecording<Account>]);
    }
  }
  return [...bySnapshot.values()].slice(-most);
}

const isComplete = (cut: Cut, nodes: readonly NodeView[]) =>
  cut.length === nodes.length && cut.every(([, { open }]) => open.length === 0);

const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);
const moneyIn = ([, { state, messages }]: Cut[number]) =>
  state.balance + sum(messages.map(({ message }) => (message as Transfer).amount));

const consistentCut: Property = {
  name: 'Consistent Cut',
  about: 'A snapshot never shows a message as received unless it also shows it as sent.',
  source: 'no message is recorded as received but not as sent, by vector clocks',
  kind: 'always',
  holds: (nodes) =>
    cuts(nodes, RECENT).every((cut) =>
      cut.every(([sender, own]) => {
        const sent = own.state.clock[sender] ?? 0;
        return cut.every(([, { state }]) => (state.clock[sender] ?? 0) <= sent);
      }),
    ),
  evidence: (nodes) =>
    describeFirst(cuts(nodes, RECENT), (cut) =>
      describeFirstPair(
        cut,
        ([sender, { state: sent }], [receiver, { state: seen }]) =>
          (seen.clock[sender] ?? 0) > (sent.clock[sender] ?? 0) && {
            summary: `In the snapshot, ${receiver} knows of a Transfer that ${sender} has not sent yet.`,
            facts: [
              { actor: sender, label: 'Transfers sent', value: sent.clock[sender] ?? 0 },
              { actor: receiver, label: `Transfers of ${sender} seen`, value: seen.clock[sender], isWrong: true },
            ],
          },
      ),
    ),
};

function describeMoney(cut: Cut): Evidence | undefined {
  const total = sum(cut.map(moneyIn));
  const balances = sum(cut.map(([, { state }]) => state.balance));
  if (total === cut.length) return undefined;
  const error = total < cut.length ? `${cut.length - total} is missing` : `${total - cut.length} is counted twice`;
  return {
    summary: `The money in the snapshot adds up to ${total} instead of ${cut.length}: ${error}.`,
    facts: [
      ...cut.map(([actor, { state }]) => ({ actor, label: 'recorded balance', value: state.balance })),
      { label: 'recorded Transfers in channels', value: total - balances, isWrong: total < cut.length },
      { label: 'the snapshot holds', value: total, isWrong: true },
      { label: 'the system holds', value: cut.length },
    ],
  };
}

/** Total money is conserved. Each process starts with 1. */
const conservation: Property = {
  name: 'Conservation',
  about: 'A complete snapshot, with the Transfers in its channels, holds as much money as the system does.',
  source:
    'example 2.1, with money for its token: a recorded global state, with its channels, has as much as the system',
  kind: 'always',
  holds: (nodes) =>
    cuts(nodes, RECENT).every((cut) => !isComplete(cut, nodes) || sum(cut.map(moneyIn)) === nodes.length),
  evidence: (nodes) => describeFirst(cuts(nodes, RECENT), (cut) => isComplete(cut, nodes) && describeMoney(cut)),
};

const termination: Property = {
  name: 'Termination',
  about: 'A snapshot that has begun is complete in the end.',
  source: 'section 3.3: each process records its state and its channels in finite time',
  kind: 'eventually',
  holds: (nodes) => cuts(nodes).some((cut) => isComplete(cut, nodes)),
  evidence: (nodes) => {
    const [cut = []] = cuts(nodes);
    const waits = cut.flatMap(([actor, { open }]) => open.map((on) => ({ actor, on, reason: 'no Marker has come' })));
    return {
      summary: `The snapshot stays open: a Marker never comes from ${listOf([...new Set(waits.map(({ on }) => on))])}.`,
      facts: [],
      waits,
    };
  },
};

/**
 * The paper assumes that no process fails and no message is lost. Models enforce this with `stable`, the simulation
 * with `faults`.
 */
const members = (count: number, stable = true): readonly Member[] =>
  all(count).map((self) => ({ address: self, role: 'process', stable, input: { balance: 1 } }));

const begin = (count: number, snapshot: string, to: Address) => ({
  to,
  event: { type: 'snapshot.begin', snapshot, members: all(count) },
});

const transfer = (from: Address, to: Address) => ({ to: from, event: { type: 'bank.transfer', to, amount: 1 } });

/** A model in which each process sends money to the next, and the first `snapshots` processes each start a snapshot. */
function world(count: number, snapshots: number): CheckConfiguration {
  const ring = all(count).map((self, index, { [(index + 1) % count]: next = self }) => transfer(self, next));
  const beginnings = all(count)
    .slice(0, snapshots)
    .map((self, index) => begin(count, `s${index + 1}`, self));
  return {
    members: members(count),
    requests: [...ring, ...beginnings],
    network: { order: 'fifo' },
    properties: [consistentCut, conservation, termination],
  };
}

/** The payments and snapshots of one period of ten seconds. Periods count from 0. */
function tenSeconds(count: number, period: number) {
  const list = all(count);
  const some = (index: number) => list[index % count] as Address;
  const payments = upTo(500).map((index) => ({
    ...transfer(some(index), some(index + 1 + (index % (count - 1)))),
    atMs: 10_000 * period + 20 * index,
  }));
  const snapshots = upTo(20).map((index) => ({
    ...begin(count, `s${20 * period + index}`, some(index)),
    atMs: 10_000 * period + 450 * index,
  }));
  return [...payments, ...snapshots];
}

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'chandy-lamport',
  title: "Chandy and Lamport's snapshots",
  roles: { process: bank, recorder },
  lesson: { ...lesson, properties: [consistentCut, conservation] },
  cases: { process: processCases, recorder: recorderCases },
  models: [
    {
      name: 'bank',
      about: 'Each process sends money to the next one, while the first one begins a snapshot.',
      nodes: { default: 3, min: 2, max: 4 },
      configure: (count) => world(count, 1),
      expected: [
        { nodes: 3, distinct: 6_507, depth: 14 },
        { nodes: 2, distinct: 79, depth: 8 },
      ],
    },
    {
      name: 'several',
      about: 'Two processes begin a snapshot each, at any time.',
      nodes: { default: 2, min: 2, max: 3 },
      configure: (count) => world(count, 2),
      expected: [
        { nodes: 2, distinct: 624, depth: 11 },
        { nodes: 3, distinct: 483_086, depth: 21 },
      ],
    },
    {
      name: 'unordered',
      about: 'Messages overtake each other. A message that was sent after the marker can then be received before it.',
      nodes: { default: 2, min: 2, max: 3 },
      configure: (count) => ({ ...world(count, 1), network: { order: 'unordered' } }),
      expected: [{ nodes: 2, distinct: 159, depth: 8, violates: ['Consistent Cut', 'Conservation'] }],
    },
  ],
  simulations: [
    {
      name: 'payments',
      about: 'Money goes from process to process, while each of them begins snapshots.',
      nodes: { default: 5, min: 2, max: 9 },
      clients: { default: 0, min: 0, max: 0 },
      configure: ({ nodes, seconds = 60 }) => {
        return {
          members: members(nodes, false),
          requests: upTo(Math.ceil(seconds / 10)).flatMap((period) => tenSeconds(nodes, period - 1)),
          properties: [consistentCut, conservation],
          faults: ['delay', 'pause', 'skew'],
          progress: {
            about: 'every snapshot is complete',
            withinMs: 10_000,
            holds: (now) => cuts(now).length > 0 && cuts(now).every((cut) => isComplete(cut, now)),
          },
        };
      },
    },
  ],
  mutants: [
    {
      name: 'forgets-the-channels',
      mistake: 'A process records only its state, and not the messages that were on their way to it.',
      source: 'marker-receiving rule, second half',
      role: 'process',
      mutate: replacing({ keep: act(() => ({})) }),
      violates: ['Conservation'],
      check: { model: 'bank', nodes: 2 },
      simulate: { simulation: 'payments', faults: ['all:high'], seeds: 10, seconds: 5 },
    },
    {
      name: 'records-at-the-last-marker',
      mistake:
        'A process records its state again with each marker, so that it knows of messages that were sent after one.',
      source: 'marker-receiving rule, first half',
      role: 'process',
      mutate: replacing({
        close: act('Marker', ({ state, recordings }, { snapshot, from }) => {
          const { open = [], messages = [] } = recordings[snapshot] ?? {};
          const again = { state, messages, open: open.filter((other) => other !== from) };
          return { change: { recordings: { ...recordings, [snapshot]: again } } };
        }),
      }),
      violates: ['Consistent Cut', 'Conservation'],
      check: { model: 'bank', nodes: 2 },
      simulate: { simulation: 'payments', faults: ['all:high'], seeds: 10, seconds: 5 },
    },
    {
      name: 'passes-no-marker-on',
      mistake: 'A process that hears of a snapshot records its state, but sends no markers of its own.',
      source: 'marker-sending rule',
      role: 'process',
      mutate: replacing({
        record: act(['snapshot.begin', 'Marker'], ({ self, state, recordings }, event) => {
          const { snapshot, members } = event;
          const others = members.filter((member) => member !== self);
          const recording = { state, open: others.filter((other) => other !== event.from), messages: [] };
          const change = { recordings: { ...recordings, [snapshot]: recording } };
          const emit = { type: 'recording', snapshot, members } as const;
          if (event.type === 'Marker') return { change, emit };
          return { change, emit, send: { to: others, message: { type: 'Marker', snapshot, members: [...members] } } };
        }),
      }),
      violates: ['Termination', 'every snapshot is complete'],
      check: { model: 'bank', nodes: 2 },
      simulate: { simulation: 'payments', faults: ['all:high'], seeds: 10, seconds: 5 },
    },
  ],
});
