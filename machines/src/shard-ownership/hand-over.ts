import { nodeOf } from '@synod/protocol';
import { act, guard, type HeldShard, type OwnerContext } from './context.ts';
import type { ShardCommand, ShardGrant } from './messages.ts';
import { placeWithDemands } from './placement.ts';
import type { OwnershipUpdate } from './table.ts';

// The rules that acquire, drain and lose shards.

/** Sends a command to the server, or emits it. */
export function sendShardCommand({ server }: OwnerContext, type: ShardCommand['type'], shards: readonly ShardGrant[]) {
  if (shards.length === 0) return {};
  const message = { type, grants: shards.map(({ shard, token }) => ({ shard, token })) };
  return server ? { send: { to: server, message } } : { emit: message };
}

/** Moves some of the held shards to another phase. */
export function changeShardPhase({ held }: OwnerContext, shards: readonly ShardGrant[], phase: HeldShard['phase']) {
  if (shards.length === 0) return {};
  const tokens = new Map(shards.map(({ shard, token }) => [shard, token]));
  return { change: { held: held.map((each) => (tokens.get(each.shard) === each.token ? { ...each, phase } : each)) } };
}

export const runningShards = (held: readonly HeldShard[]) => held.filter(({ phase }) => phase !== 'stopped');

/** The shards that this instance serves although another should own them. */
export const surplusShards = ({ held, wanted, member }: OwnerContext) =>
  held.filter(({ shard, phase }) => phase === 'serving' && wanted[shard] !== member.id);

/**
 * Claims free shards, and assigns stopped and spent ones to their wanted owner. That may be this instance, which
 * thereby gets a new token. A demanded shard of another member is assigned without a drain.
 */
export function dueAssignments({
  member,
  members,
  shards,
  wanted,
  held,
  demands,
  spent,
}: OwnerContext): OwnershipUpdate['assign'] {
  const versions = new Map<string | null, number>(members.map(({ id, version }) => [id, version]));
  const stopped = new Set(held.filter(({ phase }) => phase === 'stopped').map(({ shard }) => shard));
  const demanded = new Set(demands.map(({ shard }) => shard));
  return shards.flatMap(({ owner: current, token }, shard) => {
    const owner = wanted[shard] ?? null;
    const isDue =
      stopped.has(shard) ||
      shard in spent ||
      (demanded.has(shard) && current !== member.id) ||
      (owner === member.id && !versions.has(current));
    return isDue ? [{ shard, owner, token, version: versions.get(owner) ?? 0 }] : [];
  });
}

export const isListedAsLeaving = ({ member, members }: OwnerContext): boolean =>
  members.some(({ id, isLeaving }) => id === member.id && isLeaving);

export const handOverGuards = {
  wantsToLeave: guard(({ wantsToLeave }) => wantsToLeave),
  isHandedOver: guard((owner) => owner.held.length === 0 && isListedAsLeaving(owner)),
  isFromServer: guard('Drained', ({ member }, { from }) => nodeOf(from) === member.node),
};

export const handOverActions = {
  loseReassigned: act((owner) => {
    const isCurrent = ({ shard, token }: ShardGrant) => owner.shards[shard]?.token === token && !(shard in owner.spent);
    const gone = owner.held.filter((each) => !isCurrent(each));
    if (gone.length === 0) return {};
    return { change: { held: owner.held.filter(isCurrent) }, ...sendShardCommand(owner, 'Lose', runningShards(gone)) };
  }),
  // A new shard that another member should own is passed on without being served.
  acquireAssigned: act((owner) => {
    const { member, shards, wanted, held, spent } = owner;
    const known = new Set(held.map(({ shard }) => shard));
    const added = shards.flatMap(({ owner: id, token }, shard): HeldShard[] =>
      id === member.id && !known.has(shard) && !(shard in spent)
        ? [{ shard, token, phase: wanted[shard] === id ? 'serving' : 'stopped' }]
        : [],
    );
    if (added.length === 0) return {};
    const change = { held: [...held, ...added].sort((a, b) => a.shard - b.shard) };
    return { change, ...sendShardCommand(owner, 'Acquire', runningShards(added)) };
  }),
  drainSurplus: act((owner) => {
    const surplus = surplusShards(owner);
    return { ...changeShardPhase(owner, surplus, 'draining'), ...sendShardCommand(owner, 'Drain', surplus) };
  }),
  noteDemands: act('owner.demand', (owner, { demands }) => ({
    change: placeWithDemands(owner, [...owner.demands, ...demands]),
  })),
  noteDrained: act('Drained', (owner, { grants }) => changeShardPhase(owner, grants, 'stopped')),
  // Stops all running shards. Serving them again requires a new fencing token, because commits still in flight could
  // otherwise take effect after the next wake-up scan.
  loseAll: act((owner) => {
    const running = runningShards(owner.held);
    return { ...changeShardPhase(owner, running, 'stopped'), ...sendShardCommand(owner, 'Lose', running) };
  }),
  noteLeaving: act(({ member }) => ({ change: { wantsToLeave: true, member: { ...member, isLeaving: true } } })),
};
