import { address } from '@synod/protocol';
import { act, guard, type OwnerContext } from './context.ts';
import { dueAssignments, isListedAsLeaving } from './hand-over.ts';
import { areSameMembers, haveSameTokens, placeWithDemands } from './placement.ts';
import type { OwnershipMember, OwnershipUpdate } from './table.ts';

// The rules for updates, the lease and evictions.

/** The shortest time between an update and a read that the embedder asks for. */
const REFRESH_MS = 40;
/** The longest wait after a failed update. */
const RETRY_MS = 250;
/** A member is evicted after this multiple of its lease, because its clock may be slower. */
const DRIFT_MARGIN = 1.1;
/** Longer delays get no timer, so that an instance with an endless lease is idle. */
const ENDLESS_MS = 2 ** 40;

const timer = (type: 'update.due' | 'update.late' | 'lease.ended', delayMs: number) =>
  delayMs > ENDLESS_MS ? {} : { set: { id: type, delayMs: Math.max(0, delayMs), event: { type } } };

function toStore({ store }: OwnerContext, update: OwnershipUpdate) {
  const message = { type: 'Update', ...update } as const;
  return store ? { send: { to: store, message } } : { emit: message };
}

const hasHeartbeat = (members: OwnershipUpdate['evict'], { id, heartbeat }: OwnershipUpdate['evict'][number]) =>
  members.some((each) => each.id === id && each.heartbeat === heartbeat);

/**
 * Heartbeats are due at multiples of their interval, so that a store can join those of one process.
 * One that is nearly due is skipped.
 */
const nextHeartbeatAt = ({ sentAt, heartbeatMs }: OwnerContext) => Math.floor(sentAt / heartbeatMs + 1.1) * heartbeatMs;

const silenceTimers = ({ silentMs }: OwnerContext) => Object.keys(silentMs).map((id) => `silent.${id}`);

export const leaseGuards = {
  // Only the answer to the last update counts, so an instance never sees an older table after a newer one.
  isAnswer: guard(
    'Table',
    ({ store, member, sentAt }, table) =>
      table.from === (store ?? address('system', member.node)) &&
      hasHeartbeat([member], table) &&
      table.at - sentAt < member.leaseMs,
  ),
  isLastUpdate: guard('update.failed', ({ member }, { heartbeat }) => heartbeat === member.heartbeat),
  hasChanges: guard(
    (owner) =>
      owner.evict.length > 0 ||
      (owner.member.isLeaving ? !isListedAsLeaving(owner) : owner.isReturning) ||
      dueAssignments(owner).length > 0,
  ),
};

export const leaseActions = {
  scheduleFirst: act(({ store, joinAfterMs }) => (store ? timer('update.due', joinAfterMs) : {})),
  scheduleNext: act((owner, { at }) =>
    timer(
      'update.due',
      Math.min(nextHeartbeatAt(owner), owner.wantsRefresh ? owner.sentAt + REFRESH_MS : Infinity) - at,
    ),
  ),
  scheduleRetry: act(({ heartbeatMs }) => timer('update.due', Math.min(RETRY_MS, heartbeatMs))),
  noteRefresh: act(() => ({ change: { wantsRefresh: true } })),
  sendUpdate: act((owner, { at }) => {
    const member = { ...owner.member, heartbeat: owner.member.heartbeat + 1 };
    return {
      change: { member, sentAt: at, wantsRefresh: false, isReturning: false },
      ...toStore(owner, { member, evict: owner.evict, assign: dueAssignments(owner) }),
      cancel: 'update.due',
      // Time out after half the lease, because slower replies could not renew it in time.
      ...timer('update.late', member.leaseMs / 2),
    };
  }),
  stopWaiting: act(() => ({ cancel: 'update.late' })),
  renewLease: act(({ member, sentAt }, { at }) => ({
    change: { leaseEndsAt: sentAt + member.leaseMs },
    ...timer('lease.ended', sentAt - at + member.leaseMs),
    raise: { type: 'lease.renewed', at },
  })),
  // A blocked instance could not ask the store. The next answer shows which shards it still has, and until then the
  // tokens fence its commits.
  extendLease: act('owner.blocked', ({ leaseEndsAt }, { ms, at }) => ({
    change: { leaseEndsAt: leaseEndsAt + ms },
    ...timer('lease.ended', leaseEndsAt + ms - at),
  })),
  watchMembers: act('Table', (owner, { members, at }) => {
    // Cap the elapsed time, so that a store outage or a pause of this instance does not make other members look
    // silent.
    const elapsedMs = Math.min(at - owner.answeredAt, 1.5 * owner.heartbeatMs);
    const others = members.filter(({ id }) => id !== owner.member.id);
    const silenceOf = (other: OwnershipMember) =>
      hasHeartbeat(owner.members, other) ? (owner.silentMs[other.id] ?? 0) + elapsedMs : 0;
    const timers = others.map((other) => ({
      id: `silent.${other.id}`,
      delayMs: Math.max(0, other.leaseMs * DRIFT_MARGIN - silenceOf(other)),
      event: { type: 'member.silent', id: other.id, heartbeat: other.heartbeat } as const,
    }));
    return {
      change: {
        answeredAt: at,
        silentMs: Object.fromEntries(others.map((other) => [other.id, silenceOf(other)])),
        evict: owner.evict.filter((each) => hasHeartbeat(members, each)),
      },
      cancel: silenceTimers(owner),
      set: timers.filter(({ delayMs }) => delayMs <= owner.heartbeatMs),
    };
  }),
  // An assignment raises a token by one, so a spent shard is assigned again and again until its token is new.
  noteRewind: act('Table', (owner, { members, shards = owner.shards }) => {
    if (shards === owner.shards) return {};
    const spent: Record<number, number> = {};
    let isRewound = false;
    for (const [shard, { token, owner: id }] of shards.entries()) {
      const known = owner.shards[shard];
      const wentBack = known && (token < known.token || (token === known.token && id !== known.owner));
      const highest = owner.spent[shard] ?? (wentBack ? known.token : -1);
      if (token <= highest) spent[shard] = highest;
      if (wentBack) isRewound = true;
    }
    if (!isRewound) return { change: { spent } };
    // Members that have come back with the old table would hold their shards for a whole lease.
    const returned = members.filter(({ id }) => !owner.members.some((each) => each.id === id));
    const evict = returned.map(({ id, heartbeat }) => ({ id, heartbeat }));
    return { change: { spent, evict }, emit: { type: 'owner.rewound' } };
  }),
  noteTable: act('Table', (owner, { members, shards = owner.shards }) => {
    if (haveSameTokens(shards, owner.shards) && areSameMembers(members, owner.members)) return { change: { members } };
    const table = { members, shards };
    return { change: { ...table, ...placeWithDemands(table, owner.demands) }, emit: { type: 'owner.table', ...table } };
  }),
  evictSilent: act('member.silent', ({ evict }, { id, heartbeat }) => ({
    change: { evict: [...evict.filter((each) => each.id !== id), { id, heartbeat }] },
  })),
  // An instance that stands aside evicts nobody: the shards would go to the others first.
  evictPredecessors: act(({ member, members, wantsToLeave }) => {
    if (member.isLeaving && !wantsToLeave) return {};
    const earlier = members.filter(({ id, node }) => node === member.node && id !== member.id);
    return { change: { evict: earlier.map(({ id, heartbeat }) => ({ id, heartbeat })) } };
  }),
  evictSelf: act((owner) => {
    const member = { ...owner.member, heartbeat: owner.member.heartbeat + 1, isLeaving: true };
    return {
      change: { member },
      ...toStore(owner, { member, evict: [{ id: member.id, heartbeat: member.heartbeat }], assign: [] }),
      cancel: ['update.due', 'lease.ended', ...silenceTimers(owner)],
    };
  }),
};
