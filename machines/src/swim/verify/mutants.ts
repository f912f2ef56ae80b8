import { forgetting, nodeOf, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import type { SwimContext } from '../context.ts';
import { beginPushPull } from '../exchange.ts';
import { processClaims, processTimeout } from '../hearing.ts';
import type { Update } from '../messages.ts';
import { startProbe, suspectProbeTarget } from '../probing.ts';
import { act, actions, guard, PIGGYBACK_MESSAGES, PUSH_PULL_MESSAGES } from '../rules.ts';
import { ADMITTED_BY_MEMBER, NO_SECOND_CLUSTER, WHOLE_TABLE } from './model.ts';
import { AGREEMENT_GOAL, NO_HEARSAY_PROPERTY } from './simulation.ts';

// Mutants for mistakes that the papers warn about, each in one or two actions.

/** Injects a mistake into the processing of claims: alters the claims or the resulting state. */
function hearing(mistake: {
  readonly claims?: (member: SwimContext, updates: readonly Update[]) => readonly Update[];
  readonly after?: (before: SwimContext, after: SwimContext, updates: readonly Update[]) => SwimContext;
}) {
  const { claims = (_, updates) => updates, after = (_, member) => member } = mistake;
  const hear = act([...PIGGYBACK_MESSAGES, ...PUSH_PULL_MESSAGES], (member, event) => {
    const updates = 'updates' in event ? event.updates : event.members;
    const heard = processClaims(member, claims(member, updates), nodeOf(event.from), event.at);
    return { ...heard, change: after(member, { ...member, ...heard.change }, updates) };
  });
  return replacing({ learn: hear, learnTable: hear });
}

/** Returns the context with this member's incarnation replaced, including in its table entry and queued updates. */
const under = (context: SwimContext, incarnation: number): SwimContext => {
  const own = { ...(context.members.get(context.node) as Update), incarnation };
  const rumors = context.rumors.map((rumor) =>
    rumor.update.node === context.node ? { ...rumor, update: own } : rumor,
  );
  return { ...context, incarnation, members: context.members.set(context.node, own), rumors };
};

const troubled = { simulation: 'group', nodes: 5, faults: ['partition', 'pause', 'drop:high'], seeds: 40, seconds: 60 };

export const swimMutants: readonly Mutant[] = [
  {
    name: 'never-refutes',
    mistake: 'A member does not refute claims that it is suspected or dead.',
    source: '§4.2: the suspected member refutes with a higher incarnation',
    role: 'member',
    mutate: hearing({ claims: ({ node }, updates) => updates.filter((update) => update.node !== node) }),
    violates: [AGREEMENT_GOAL, 'Own Incarnation'],
    simulate: troubled,
  },
  {
    name: 'refutes-in-vain',
    mistake: 'A member refutes a suspicion without increasing its incarnation.',
    source: '§4.2: the incarnation is incremented when the member refutes',
    role: 'member',
    mutate: hearing({ after: (before, after) => under(after, before.incarnation) }),
    violates: [AGREEMENT_GOAL],
    simulate: troubled,
  },
  {
    name: 'stale-alive-wins',
    mistake: 'An alive claim overrides suspect and dead claims of the same incarnation.',
    source: '§4.2: alive overrides suspect of a lower incarnation only',
    role: 'member',
    mutate: hearing({
      after: (before, after, updates) => {
        const stale = updates.filter(({ status, node, incarnation }) => {
          const held = before.members.get(node);
          return status === 'alive' && held?.status === 'suspect' && held.incarnation === incarnation;
        });
        const members = stale.reduce((table, update) => table.set(update.node, update), after.members);
        return stale.length === 0
          ? after
          : { ...after, members, suspicions: after.suspicions.deleteAll(stale.map(({ node }) => node)) };
      },
    }),
    violates: ['News Only', 'Suspicion Has An End'],
    simulate: troubled,
  },
  {
    name: 'raises-for-others',
    mistake: 'A member increases the incarnation of another member when it suspects it.',
    source: '§4.2: only the member itself may increment its incarnation',
    role: 'member',
    mutate: replacing({
      suspectTarget: act((member, { at }) => {
        const raised = suspectProbeTarget(member, at).map((update) => ({
          ...update,
          incarnation: update.incarnation + 1,
        }));
        return processClaims(member, raised, member.node, at);
      }),
    }),
    violates: ['Own Incarnation'],
    check: { model: 'refutation' },
    simulate: troubled,
  },
  {
    name: 'dead-for-good',
    mistake:
      'Nothing overrides a dead claim, so a member that was wrongly declared dead, or restarted, can never rejoin.',
    source: 'memberlist: an alive message of a higher incarnation revives a dead member; the paper’s confirm does not',
    role: 'member',
    mutate: hearing({
      claims: ({ members }, updates) => updates.filter(({ node }) => members.get(node)?.status !== 'dead'),
    }),
    violates: [AGREEMENT_GOAL],
    simulate: troubled,
  },
  {
    name: 'believes-deaths',
    mistake:
      'Members believe dead claims of others immediately. A member that returns from a partition makes them declare healthy members dead.',
    source: 'memberlist: a member reported as dead is suspected, and may refute it',
    role: 'member',
    mutate: hearing({
      after: (_, after, updates) =>
        updates.reduce((member, { status, node, incarnation }) => {
          if (status !== 'dead' || incarnation !== member.members.get(node)?.incarnation) return member;
          return processTimeout(member, { type: 'suspicion.elapsed', node, at: 0 }).change ?? member;
        }, after),
    }),
    violates: ['Suspected First', NO_HEARSAY_PROPERTY],
    simulate: { ...troubled, simulation: 'returning', faults: ['duplicate'] },
  },
  {
    name: 'abandons-seeds',
    mistake: 'Members never contact a seed that has left, so it remains a cluster of its own after a restart.',
    source: 'memberlist: a member without other seeds starts a new cluster',
    role: 'member',
    mutate: replacing({ beginPushPull: act((member) => beginPushPull({ ...member, seeds: [] })) }),
    violates: [AGREEMENT_GOAL],
    simulate: { ...troubled, simulation: 'restarted-seed', faults: ['duplicate'] },
  },
  {
    name: 'tells-for-ever',
    mistake: 'An update is piggybacked forever.',
    source: '§4.1: λ log n times at most',
    role: 'member',
    mutate: replacing({
      startProbe: act((member, { at }) =>
        startProbe({ ...member, settings: { ...member.settings, retransmit: 1_000 } }, at),
      ),
    }),
    violates: ['Retransmit Limit'],
    check: { model: 'refutation' },
    simulate: troubled,
  },
  {
    name: 'confirms-itself',
    mistake: 'Hearing the same suspicion again counts as another confirmation.',
    source: 'Lifeguard §IV-B: independent confirmations, of different members',
    role: 'member',
    mutate: hearing({
      after: (before, after, updates) => {
        const [again] = updates.filter((update) => update.status === 'suspect' && before.suspicions.has(update.node));
        const suspicion = again && after.suspicions.get(again.node);
        if (again?.status !== 'suspect' || !suspicion) return after;
        const confirmations = [...suspicion.confirmations, again.by];
        return { ...after, suspicions: after.suspicions.set(again.node, { ...suspicion, confirmations }) };
      },
    }),
    violates: ['Independent Confirmations'],
    simulate: troubled,
  },
  {
    name: 'forgets-incarnation',
    mistake: 'A restarted member starts with incarnation 0, which is lower than the claims that others have about it.',
    source: '§4.2; memberlist: a member that comes back must exceed its known incarnation',
    role: 'member',
    mutate: forgetting('incarnation'),
    violates: ['Own Incarnation', 'A suspicion is refuted'],
    check: { model: 'crash' },
    simulate: { ...troubled, faults: ['crash', 'pause', 'drop:high'] },
  },
  {
    name: 'asks-nobody',
    mistake: 'A member whose ping gets no reply waits for the end of the period without asking others to ping.',
    source: '§3.1: the indirect probe, without which one lossy path makes a false suspicion',
    role: 'member',
    mutate: replacing({ askOthers: act(() => ({})) }),
    violates: ['A third is asked'],
    check: { model: 'indirect' },
  },
  {
    name: 'joiners-admit',
    mistake: 'A node that has not joined admits any joiner, so one seed and another node form a second cluster.',
    source: 'Akka: a node that has not joined answers no join request',
    role: 'member',
    mutate: replacing({ mustAwaitMember: guard(() => false) }),
    violates: [NO_SECOND_CLUSTER],
    check: { model: 'founding' },
  },
  {
    name: 'seeds-wait-for-ever',
    mistake: 'Two seeds that start together each wait until the other is a member.',
    source: 'memberlist: seeds that join each other form a cluster',
    role: 'member',
    mutate: replacing({ mustAwaitMember: guard(() => true) }),
    violates: ['All join'],
    check: { model: 'founding' },
  },
  {
    name: 'leavers-admit',
    mistake: 'A node that has left admits a joiner, of which it may tell no member any more.',
    source: 'Akka: a node that is leaving answers no join request',
    role: 'member',
    mutate: replacing({ isJoinRequest: guard(() => false) }),
    violates: [ADMITTED_BY_MEMBER, 'No Second Cluster'],
    check: { model: 'founding' },
  },
  {
    name: 'joins-by-rumor',
    mistake: 'A joiner takes the updates on a ping for an admission, and knows only the members that they name.',
    source: 'memberlist: a join is an exchange of tables',
    role: 'member',
    mutate: replacing({ askSender: actions.learn }),
    violates: [WHOLE_TABLE, 'A member is replaced at once'],
    check: { model: 'return' },
  },
  {
    name: 'refuses-the-moved',
    mistake: 'A member that returns with its disk at another URL is taken for a second process.',
    source: 'memberlist: a higher incarnation overrides the address',
    role: 'member',
    mutate: replacing({ isDuplicate: guard('PushPull', (_, { joining }) => joining) }),
    violates: ['A member is replaced at once'],
    check: { model: 'return' },
  },
  {
    name: 'suspects-for-ever',
    mistake: 'An unrefuted suspicion never turns into a death.',
    source: '§4.2: when the timeout ends, the suspected member is declared failed',
    role: 'member',
    mutate: replacing({ declareDead: act(() => ({})) }),
    violates: ['Strong Completeness', 'A member is held dead'],
    check: { model: 'completeness' },
  },
];
