import type { RaftDurableState } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, nodeOf, type SynodError } from '@synod/protocol';
import type { StorageCondition } from '@synod/runtime/internal';

/** How long a replica may take to catch up with its group, in milliseconds. */
const CATCH_UP_MS = 5_000;

/** How long it may then take to store what it has applied. */
const STORE_MS = 3_000;

interface LagSource {
  readonly node: string;
  readonly context: RaftContext;
  readonly wait: SynodError | undefined;
  status(): { readonly disk: StorageCondition };
  catchUp(options: { readonly timeoutMs: number }): Promise<void>;
  flush(timeoutMs: number): Promise<void>;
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

/** Says which nodes to back up in place of `node`. */
export function otherSources(node: string, { configurations, leader }: Partial<RaftContext>): string {
  if (leader && nodeOf(leader) !== node) return `back up the leader ${nodeOf(leader)}`;
  const others = (Object.keys(configurations?.at(-1)?.voters ?? {}) as Address[])
    .map(nodeOf)
    .filter((each) => each !== node);
  return `back up the leader${others.length > 0 ? `, which may be ${others.sort().join(' or ')}` : ''}`;
}

/**
 * Waits until a replica has stored all writes that its group had acknowledged before the call (Raft dissertation §6.4).
 * Returns null then, or else the reason why it may lack some.
 */
export async function lagOf(replica: LagSource, isRunning: boolean): Promise<string | null> {
  const { node } = replica;
  if (isOnlyVoter(node, replica.context)) return null;
  const because = (reason: string) => `${reason} (${otherSources(node, replica.context)})`;
  if (!isRunning) return because('the replica is stopped, so it cannot tell whether it is behind');
  try {
    await replica.catchUp({ timeoutMs: CATCH_UP_MS });
    await replica.flush(STORE_MS);
    return null;
  } catch {
    const { state } = replica.status().disk;
    if (state !== 'ready') return because(`the node's disk ${state === 'full' ? 'is full' : 'has failed'}`);
    const awaited = replica.wait?.details?.nodes as readonly string[] | undefined;
    const waiting = awaited ? ` while it waits for ${awaited.join(', ')}` : '';
    return because(`the node is behind its group, or cannot tell${waiting}`);
  }
}
