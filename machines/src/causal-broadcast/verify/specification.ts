import { compareVectors, type VectorClock, vectorMerge } from '@synod/clocks';
import {
  type Address,
  address,
  defineSpecification,
  type Evidence,
  inRole,
  type Member,
  type NodeView,
  type Property,
  replacing,
  upTo,
} from '@synod/protocol';
import { describeFirst, describeFirstPair } from '../../_shared/evidence.ts';
import { act, type CausalContext } from '../context.ts';
import { causal } from '../machine.ts';
import { createReceiveAction } from '../rules.ts';
import { lesson } from './lesson.ts';

const contextsOf = (nodes: readonly NodeView[]) => inRole<CausalContext>(nodes, 'member').map(({ context }) => context);
const deliveredBy = ({ self, delivered }: CausalContext) => delivered?.[self] ?? {};

/** Describes an actor that has delivered something with the clock `needed`, if its own clock lacks a part of that. */
const describeMissingCause = (
  actor: Address,
  what: string,
  needed: VectorClock,
  own: VectorClock,
): Evidence | undefined =>
  describeFirst(
    Object.entries(needed),
    ([sender, count]) =>
      count > (own[sender] ?? 0) && {
        summary: `${actor} has delivered ${what}, but not message ${count} of ${sender}, which came before it.`,
        facts: [
          { actor, label: 'has delivered', value: what },
          { actor, label: 'has not delivered', value: `message ${count} of ${sender}`, isWrong: true },
        ],
      },
  );

const properties: readonly Property[] = [
  {
    name: 'Causal Order',
    about: 'A member delivers a message only after all that its sender had sent or delivered before.',
    source: 'Birman et al.: whoever has delivered a message has delivered all that happened before',
    kind: 'always',
    holds: (nodes) =>
      contextsOf(nodes).every((member) =>
        (member.log ?? []).every(({ clock }) => vectorMerge(deliveredBy(member), clock) === deliveredBy(member)),
      ),
    evidence: (nodes) =>
      describeFirst(contextsOf(nodes), (member) =>
        describeFirst(member.log, ({ sender, clock }) =>
          describeMissingCause(member.self, `message ${clock[sender]} of ${sender}`, clock, deliveredBy(member)),
        ),
      ),
  },
  {
    name: 'Nothing Forgotten',
    about: 'A sender keeps each of its messages until all members have delivered it.',
    source: 'a message that somebody lacks is in the log of its sender',
    kind: 'always',
    holds: (nodes) => {
      const members = contextsOf(nodes);
      const clocks = members.map(deliveredBy);
      return members.every(({ self, log = [] }, at) => {
        const oldest = Math.min(...clocks.map((clock) => clock[self] ?? 0));
        const own = log.filter((entry) => entry.sender === self);
        return own.length >= (clocks[at]?.[self] ?? 0) - oldest;
      });
    },
    evidence: (nodes) =>
      describeFirstPair(contextsOf(nodes), (sender, member) => {
        const { self, log } = sender;
        const has = deliveredBy(member)[self] ?? 0;
        const dropped = (deliveredBy(sender)[self] ?? 0) - log.filter((entry) => entry.sender === self).length;
        return dropped > has && `${self} has dropped its message ${has + 1}, which ${member.self} still lacks.`;
      }),
  },
];

const isEverywhere = (nodes: readonly NodeView[]): boolean => {
  const [first = {}, ...others] = contextsOf(nodes).map(deliveredBy);
  return others.every((clock) => compareVectors(first, clock) === 'equal');
};

const all = (count: number) => upTo(count).map((node) => address('causal', `n${node}`));

const group = (count: number, input: object = {}): readonly Member[] =>
  all(count).map((self) => ({
    ...{ address: self, role: 'member' },
    input: { peers: all(count).filter((peer) => peer !== self), ...input },
  }));

const broadcast = (to: Member['address'], value: unknown) => ({ to, event: { type: 'causal.broadcast', value } });

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'causal-broadcast',
  title: 'Causal broadcast',
  roles: { member: causal },
  lesson: { ...lesson, properties },
  models: [
    {
      name: 'answer',
      about: 'Two members broadcast once, in any order or at the same time. One message may be lost.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => ({
        members: group(count),
        requests: all(count)
          .slice(0, 2)
          .map((to, index) => broadcast(to, index)),
        faults: { drops: 1 },
        // The probe timer fires only when no message is in flight, so members get their answers before they probe
        // again.
        timerMayFire: (_, __, { inFlight }) => inFlight.length === 0,
        properties: [
          ...properties,
          {
            name: 'Everywhere',
            about: 'Every member delivers every message in the end.',
            source: 'every message is eventually delivered by all members',
            kind: 'eventually',
            holds: (nodes) =>
              isEverywhere(nodes) && contextsOf(nodes).every((member) => Object.keys(deliveredBy(member)).length === 2),
          },
        ],
      }),
      expected: [
        { nodes: 2, distinct: 431, depth: 17 },
        { nodes: 3, distinct: 36_100, depth: 31 },
      ],
    },
  ],
  simulations: [
    {
      name: 'talk',
      about: 'All members broadcast ten times a second.',
      nodes: { default: 5, min: 1, max: 9 },
      clients: { default: 0, min: 0, max: 0 },
      configure: ({ nodes }) => ({
        members: group(nodes, { probeMs: 200 }),
        requests: upTo(300).flatMap((index) =>
          all(nodes).map((to, at) => ({ ...broadcast(to, index), atMs: 100 * index + at * 7 })),
        ),
        properties,
        progress: {
          about: 'all members have delivered what any had delivered, and forgotten it',
          withinMs: 5_000,
          holds: (now, healed) => {
            const before = contextsOf(healed).map(deliveredBy).reduce(vectorMerge, {});
            return contextsOf(now).every(
              (member) =>
                vectorMerge(deliveredBy(member), before) === deliveredBy(member) &&
                member.log.every(({ sender, clock }) => (clock[sender] ?? 0) > (before[sender] ?? 0)),
            );
          },
        },
      }),
    },
  ],
  mutants: [
    {
      name: 'ignores-causes',
      mistake:
        'A member delivers each message of a sender in turn, whatever the sender had delivered before. (A member is “pending” while others may lack what it has delivered.)',
      source: 'Birman et al.',
      role: 'member',
      mutate: replacing({
        receive: createReceiveAction(({ sender, clock }, here) => clock[sender] === (here[sender] ?? 0) + 1),
      }),
      violates: ['Causal Order'],
      check: { model: 'answer', nodes: 3 },
      simulate: { simulation: 'talk', nodes: 3, faults: ['delay'], seeds: 5, seconds: 5 },
    },
    {
      name: 'forgets-too-early',
      mistake: 'A member forgets a message as soon as one other member has it.',
      source: 'stability: a message is kept until all members have it',
      role: 'member',
      mutate: replacing({
        repeat: act('Known', () => ({ change: { log: [] } })),
      }),
      violates: ['Nothing Forgotten', 'Everywhere'],
      check: { model: 'answer', nodes: 3 },
    },
  ],
});
