import { nodeOf } from '@synod/protocol';
import type { MembershipEvent } from '@synod/protocol/internal/host';
import { isRefutable, isUp, memberChanged, refusalEvent } from './claims.ts';
import { memberAddress, type SwimContext } from './context.ts';
import { drawInteger, drawMembers } from './draws.ts';
import { MAX_MEMBERS } from './limits.ts';
import type { PushPull, Update } from './messages.ts';
import { act, delay, guard } from './rules.ts';
import { queueUpdate, withPiggyback } from './rumors.ts';

// Joining, leaving, and the exchange of whole tables (memberlist's push-pull), which repairs what piggybacking misses.

const ownRecord = ({ members, node }: SwimContext): Update => members.get(node) as Update;

/** The member table to send, starting with this member's own entry. */
const table = (context: SwimContext): Update[] => {
  const { members, node } = context;
  return [ownRecord(context), ...members.filter((held, name) => name !== node && isRefutable(held)).values()];
};

const pushPull = (context: SwimContext, joining: boolean): PushPull => ({
  type: 'PushPull',
  cluster: context.cluster,
  joining,
  members: table(context),
});

const joined = (context: SwimContext, through: string | null): MembershipEvent[] => [
  { type: 'memberJoined', through },
  memberChanged(ownRecord(context), undefined),
];

/** Groups larger than this exchange tables less often. */
const SMALL = 32;

/**
 * The time between table exchanges. As in memberlist, it grows by `pushPullMs` each time the group doubles beyond
 * `SMALL`.
 */
const pushPullInterval = ({ settings, size }: SwimContext): number =>
  settings.pushPullMs * (size <= SMALL ? 1 : Math.ceil(Math.log2(size / SMALL)) + 1);

/**
 * Maximum number of former members, other than seeds, in the draw for an exchange.
 * More would crowd out the live members and the seeds.
 */
const MAX_FORMER = 8;

/** The known members among which the partner of an exchange is drawn. */
function exchangeCandidates({ order, members, size, seeds }: SwimContext): SwimContext['order'] {
  if (order.size - size <= MAX_FORMER) return order;
  const isPreferred = (name: string) => isUp(members.get(name)) || seeds.includes(name);
  const dead = order.filter((name) => !isPreferred(name) && members.get(name)?.status === 'dead');
  return order.filter(isPreferred).concat(dead.takeLast(MAX_FORMER));
}

/**
 * Exchanges tables with a random member or seed. This includes dead members, so that the two sides of a healed
 * partition merge again. It includes seeds that have left, because a seed may restart without knowing any member.
 */
export function beginPushPull(context: SwimContext) {
  const { members, node, seeds } = context;
  const order = exchangeCandidates(context);
  const forgotten = seeds.filter((seed) => !members.has(seed));
  let { random } = context;
  for (let tries = 0; tries < 20; tries++) {
    const [index, next] = drawInteger(random, order.size + forgotten.length);
    random = next;
    const name = order.get(index) ?? (forgotten[index - order.size] as string);
    const isGone = !seeds.includes(name) && (members.get(name)?.status ?? 'left') === 'left';
    if (name !== node && !isGone)
      return { change: { random }, send: { to: memberAddress(context, name), message: pushPull(context, false) } };
  }
  return { change: { random } };
}

export const exchangeDelays = {
  joinTimeout: delay(({ settings }) => settings.joinTimeoutMs),
  firstPushPull: delay((context) => Math.ceil(context.phase * pushPullInterval(context))),
  pushPullInterval: delay(pushPullInterval),
  leaving: delay(({ settings }) => settings.leaveMs),
};

export const exchangeGuards = {
  hasNoSeeds: guard(({ seeds }) => seeds.length === 0),
  knowsOthers: guard(({ size }) => size > 1),
  isJoinRequest: guard('PushPull', (_, { joining }) => joining),
  /**
   * Whether a node that has not joined must leave a joiner unanswered. Otherwise any two nodes that start behind a
   * partition would form a second cluster. The exception is one of its own seeds: two nodes that are each other's seeds
   * found a cluster.
   */
  mustAwaitMember: guard(
    'PushPull',
    ({ seeds, isEstablished }, { joining, from }) => joining && !isEstablished && !seeds.includes(nodeOf(from)),
  ),
  isAlone: guard(({ size }) => size === 0),
  exchangesTables: guard(({ settings }) => settings.pushPullMs > 0),
};

export const exchangeActions = {
  /** Asks the next seed to join. Emits an error each time that all seeds have failed to answer. */
  askSeed: act((context) => {
    const { seeds, asks, unanswered } = context;
    const seed = seeds[asks % seeds.length];
    if (seed === undefined) return {};
    const text = `None of the seeds ${seeds.join(', ')} answers as a member; start them, or look at their addresses. Trying on.`;
    const isTold = asks % seeds.length === 0 && unanswered >= seeds.length;
    return {
      change: { asks: asks + 1, unanswered: unanswered + 1 },
      send: { to: memberAddress(context, seed), message: pushPull(context, true) },
      ...(isTold && { emit: refusalEvent('SEEDS_UNREACHABLE', text) }),
    };
  }),
  askSender: act(['Ping', 'PingReq'], (context) => ({ reply: pushPull(context, true) })),
  announce: act((context, event) => ({ emit: joined(context, 'from' in event ? nodeOf(event.from) : null) })),
  announceAlone: act((context) => ({ emit: joined(context, null) })),

  beginPushPull: act(beginPushPull),
  exchangeWith: act('member.exchange', (context, { node }) => ({
    send: { to: memberAddress(context, node), message: pushPull(context, false) },
  })),
  /** A rejected joiner gets a refusal instead of the table, which would make it consider itself a member. */
  answerPushPull: act('PushPull', (context, { from }) => {
    const { members, cluster } = context;
    const name = nodeOf(from);
    if (members.has(name) || members.size < MAX_MEMBERS)
      return { reply: { type: 'PushPullReply', cluster, members: table(context) } };
    const text = `${name} was not let in: a cluster has ${MAX_MEMBERS} members at most, including those that it remembers as gone; split it.`;
    return { reply: { type: 'Refusal', code: 'MEMBERS_FULL', text } };
  }),

  /** Marks this member as left (§4.1: a voluntary leave is disseminated as a failure is). */
  leave: act(({ node, incarnation, metadata, members, rumors, size }) => {
    const update: Update = { status: 'left', node, incarnation, metadata };
    return {
      change: { members: members.set(node, update), rumors: queueUpdate(rumors, update), size: size - 1, probe: null },
    };
  }),
  /**
   * Announces the leave to all members, because any of them may be the only one that stays.
   * A few also get the pending rumors.
   */
  sayGoodbye: act((context) => {
    const { cluster, sequence, settings } = context;
    const { drawn, random } = drawMembers(context, settings.indirect + 1);
    const ping = { type: 'Ping', cluster, sequence } as const;
    const { change, send } = withPiggyback(context, drawn, ping);
    const message = { ...ping, updates: [ownRecord(context)] };
    const rest = [...new Set(context.order)]
      .filter((name) => isUp(context.members.get(name)) && !drawn.includes(name))
      .map((name) => ({ to: memberAddress(context, name), message }));
    return { change: { ...change, random }, send: [...send, ...rest] };
  }),
  announceDeparture: act(() => ({ emit: { type: 'memberDeparted' } })),
};
