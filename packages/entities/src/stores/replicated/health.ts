import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import type { TableReplica } from './state.ts';

/** How long reads may take while heartbeats succeed, in milliseconds. */
const READ_MS = 2_500;

/** A question without an effect. Unlike the answer to a read, Raft's answer to it waits for the disk. */
const AFTER_WRITES = { type: 'AskProfile' };

/**
 * Takes the shards from a node that cannot read its replica.
 * Heartbeats go through the leader, so they succeed even if this node's disk is full or hangs.
 * They then announce the member as leaving: it hands its shards over, and still forwards requests.
 */
export function replicaHealth(system: System, name: string, replica: TableReplica) {
  const { host } = internalsOf(system);
  /** How long heartbeats have succeeded since the last test read did. */
  let unreadMs = 0;
  let renewedAt: number | undefined;
  let isReading = false;
  let hasWarned = false;

  /** Sends a heartbeat, and then starts a test read. */
  async function renew<T>(member: OwnershipMember, send: (member: OwnershipMember) => Promise<T>): Promise<T> {
    const cannotRead = unreadMs > READ_MS;
    if (cannotRead) {
      const { state } = replica.status().disk;
      warn(`its disk ${{ full: 'is full', failed: 'has failed', ready: 'or its link is too slow' }[state]}.`);
    }
    const startedAt = host.clock.now();
    const result = await send(cannotRead ? { ...member, isLeaving: true } : member).catch((error: unknown) => {
      if (replica.errors.isUnanswered(error) && (renewedAt ?? Number.POSITIVE_INFINITY) <= startedAt)
        warn(`it cannot reach a leader. ${describeError(error)}`);
      throw error;
    });
    const now = host.clock.now();
    // One interval counts for half of the limit at most, because the whole store may have been down.
    unreadMs += Math.min(now - (renewedAt ?? now), READ_MS / 2);
    renewedAt = now;
    if (!isReading) void read(member);
    return result;
  }

  async function read({ id, heartbeat }: OwnershipMember): Promise<void> {
    // A replica that has applied the previous heartbeat keeps up, so the leader need not be asked.
    const keepsUp = replica.state.ownership?.members.some((each) => each.id === id && each.heartbeat >= heartbeat - 1);
    const limit = { timeoutMs: READ_MS };
    isReading = true;
    const results = Promise.all([
      keepsUp || replica.catchUp(limit),
      system.ask(replica.actor.address, AFTER_WRITES, limit),
    ]);
    const hasRead = await results.catch(() => false);
    isReading = false;
    if (!hasRead) return;
    unreadMs = 0;
    hasWarned = false;
  }

  function warn(reason: string): void {
    if (hasWarned) return;
    hasWarned = true;
    host.warn(
      'ENTITY_REPLICA_BEHIND',
      `This node cannot read the entities "${name}", and gives up their shards: ${reason}`,
    );
  }

  return { renew };
}
