import { isName } from '@synod/protocol/internal/define';
import type { MemberChange } from '@synod/replicated/internal/replica';
import { partlyAppliedError } from '../errors.ts';
import { requestErrors } from '../request-errors.ts';
import { isPlacedOn, type ShardPlacement } from './directory.ts';
import { moveInvalid, movePending } from './errors.ts';
import type { ShardGroups } from './groups.ts';
import { numbersBelow } from './placement.ts';
import type { ShardMove } from './types.ts';

// Administrative operations. They only change the directory, and wait: the leaders of the shards do the moving.

type GroupAccess = Pick<
  ShardGroups<unknown, never, unknown>,
  'directory' | 'routing' | 'clock' | 'count' | 'countdown' | 'mismatch'
>;

/** The interval for polling this node's copy of the directory, in milliseconds. */
const POLL_MS = 20;

/** How long nodes that are removed may take to erase their replicas, in milliseconds. They may be dead. */
const ERASE_MS = 2_000;

/** Polls until `holds` returns true. Returns false on a timeout. */
async function until({ clock }: GroupAccess, left: () => number, holds: () => boolean): Promise<boolean> {
  while (!holds()) {
    if (left() === 0) return false;
    await new Promise<void>((resolve) => clock.setTimer(resolve, POLL_MS));
  }
  return true;
}

const placements = ({ directory }: GroupAccess): readonly ShardPlacement[] => directory.state.table.shards;

async function founded(groups: GroupAccess, left: () => number, timeoutMs: number): Promise<void> {
  await groups.directory.catchUp({ timeoutMs: left() });
  if (!(await until(groups, left, () => placements(groups).length > 0)))
    throw requestErrors.noLeader(timeoutMs, undefined);
  if (groups.mismatch) throw groups.mismatch;
}

export async function moveShard(
  groups: GroupAccess,
  shard: number,
  { from, to }: ShardMove,
  timeoutMs: number,
): Promise<void> {
  const { directory, count } = groups;
  const left = groups.countdown({ timeoutMs });
  if (!Number.isInteger(shard) || shard < 0 || shard >= count) throw moveInvalid(`name a shard from 0 to ${count - 1}`);
  await founded(groups, left, timeoutMs);
  const placement = () => placements(groups)[shard] as ShardPlacement;
  const areNames = [from, to].every((node) => typeof node === 'string' && isName(node));
  if (!areNames || (await directory.execute({ type: 'move', shard, from, to }, { timeoutMs: left() })) === null) {
    const held = placement().nodes.join(', ');
    const all = directory.state.table.nodes.join(', ');
    throw moveInvalid(`shard ${shard} is on ${held}; move it from one of these to another of the members ${all}`);
  }
  await directory.catchUp({ timeoutMs: left() }).catch(() => Promise.reject(movePending(shard, timeoutMs)));
  if (!(await until(groups, left, () => placement().leaving === null))) throw movePending(shard, timeoutMs);
  const { nodes } = placement();
  if (!nodes.includes(to) || nodes.includes(from))
    throw partlyAppliedError(
      'The move was begun',
      moveInvalid(
        `a later change has put shard ${shard} on ${nodes.join(', ')}; repeat the move if it is still wanted`,
      ),
    );
}

/** Added nodes join the directory's Raft group first, to learn which shards they get. Removed nodes leave it last. */
export async function changeShardedMembers(
  groups: GroupAccess,
  change: MemberChange,
  timeoutMs: number,
): Promise<void> {
  const { directory, routing, count } = groups;
  const { add = [], remove = [] } = change;
  const left = groups.countdown({ timeoutMs });
  const isValid = [...add, ...remove].every(isName) && !add.some((node) => remove.includes(node));
  if (!isValid) throw requestErrors.membersInvalid();
  await founded(groups, left, timeoutMs);
  await directory.checkRemainingVoters(change, left(), true);
  let hasChanged = false;
  try {
    await directory.changeMembers({ add }, { timeoutMs: left() });
    hasChanged = add.length > 0;
    const response = await directory.execute({ type: 'spread', add, remove }, { timeoutMs: left() });
    if (response === null) throw requestErrors.membersInvalid();
    hasChanged = true;
    await directory.catchUp({ timeoutMs: left() });
    const isDone = (placement: ShardPlacement) =>
      !placement.leaving || ![...add, ...remove].some((node) => isPlacedOn(placement, node));
    if (!(await until(groups, left, () => placements(groups).every(isDone))))
      throw requestErrors.membersPending(timeoutMs, undefined);
    const areEmpty = () => remove.every((node) => numbersBelow(count).every((shard) => !routing.holds(node, shard)));
    await until(groups, groups.countdown({ timeoutMs: Math.min(ERASE_MS, left() / 2) }), areEmpty);
    await directory.changeMembers({ remove }, { timeoutMs: left() });
  } catch (error) {
    if (requestErrors.isUnanswered(error)) throw requestErrors.membersPending(timeoutMs, error);
    throw hasChanged ? partlyAppliedError('The change of members was begun; repeat it', error) : error;
  }
}
