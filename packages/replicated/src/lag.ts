import type { RaftDurableState } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, nodeOf } from '@synod/protocol';
import type { StorageCondition } from '@synod/runtime/internal';
import type { RaftActor } from './detector.ts';

/** How long a group may take to confirm that a replica is up to date, in milliseconds. */
const CONFIRM_MS = 2_000;

const BEHIND = 'the node is behind its group';

interface LagSource {
  readonly node: string;
  readonly actor: RaftActor;
  readonly context: RaftContext;
  status(): { readonly disk: StorageCondition };
  catchUp(options: { readonly timeoutMs: number }): Promise<void>;
}

/** Whether no write can be acknowledged without `node`. */
function isOnlyVoter(node: string, { configurations }: Partial<RaftDurableState>): boolean {
  const { voters, oldVoters } = configurations?.at(-1) ?? {};
  const all = Object.keys({ ...voters, ...oldVoters }) as Address[];
  return all.length === 1 && all.every((voter) => nodeOf(voter) === node);
}

/** The durable fields that `isSharedReplica` needs. */
export const REPLICA_FIELDS: readonly string[] = ['currentTerm', 'log', 'configurations'];

/** Whether the stored fields of an actor are those of a replica whose group can go on without `node`. */
export const isSharedReplica = (node: string, fields: Partial<RaftDurableState>): boolean =>
  'currentTerm' in fields && ('log' in fields || 'configurations' in fields) && !isOnlyVoter(node, fields);

/**
 * Says why a replica may lack writes that its group has acknowledged, or null. It asks the leader for its commit index
 * (Raft dissertation §6.4). A replica that keeps up has that entry by the time the answer arrives.
 */
export async function lagOf(replica: LagSource, isRunning: boolean): Promise<string | null> {
  const { node, actor, context } = replica;
  if (isOnlyVoter(node, context)) return null;
  if (!isRunning) return 'the replica is stopped, so it cannot tell whether it is behind';
  const { state } = replica.status().disk;
  if (state !== 'ready') return `the node's disk ${state === 'full' ? 'is full' : 'has failed'}`;
  if (context.leader === null) return 'the node knows no leader, so it cannot tell whether it is behind';
  let isBehind = false;
  const watching = actor.snapshots$.subscribe(({ context: { reads, log } }) => {
    for (const { index } of reads) isBehind ||= index > log.length;
  });
  try {
    await replica.catchUp({ timeoutMs: CONFIRM_MS });
    return isBehind ? BEHIND : null;
  } catch {
    return isBehind ? BEHIND : 'the group has not answered, so the node cannot tell whether it is behind';
  } finally {
    watching.unsubscribe();
  }
}
