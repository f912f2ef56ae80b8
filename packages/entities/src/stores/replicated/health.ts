import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { describeError } from '@synod/protocol/internal';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { TableReplica } from './state.ts';

/** How long reads may take while heartbeats succeed, in milliseconds. */
const READ_MS = 2_500;

/** A question without an effect. Unlike the answer to a read, Raft's answer to it waits for the disk. */
const AFTER_WRITES = { type: 'PreVote', nextTerm: 0, lastLogIndex: 0, lastLogTerm: Number.MAX_SAFE_INTEGER };

/**
 * Takes the shards from a node that cannot read its replica. Heartbeats go through the leader, so they succeed even if this
 * node's disk is full or hangs. They then announce the member as leaving: it hands its shards over, and still forwards requests.
 */
export class ReplicaHealth {
  readonly #system: System;
  readonly #host: ReturnType<typeof internalsOf>['host'];
  readonly #name: string;
  readonly #replica: TableReplica;
  /** How long heartbeats have succeeded since the last test read did. */
  #unreadMs = 0;
  #renewedAt: number | undefined;
  #isReading = false;
  #hasWarned = false;

  constructor(system: System, name: string, replica: TableReplica) {
    this.#system = system;
    this.#host = internalsOf(system).host;
    this.#name = name;
    this.#replica = replica;
  }

  /** Sends a heartbeat, and then starts a test read. */
  async renew<T>(member: OwnershipMember, send: (member: OwnershipMember) => Promise<T>): Promise<T> {
    const cannotRead = this.#unreadMs > READ_MS;
    if (cannotRead) {
      const { state } = this.#replica.status().disk;
      this.#warn(`its disk ${{ full: 'is full', failed: 'has failed', ready: 'or its link is too slow' }[state]}.`);
    }
    const startedAt = this.#host.clock.now();
    const result = await send(cannotRead ? { ...member, isLeaving: true } : member).catch((error: unknown) => {
      if (this.#replica.errors.isUnanswered(error) && (this.#renewedAt ?? Number.POSITIVE_INFINITY) <= startedAt)
        this.#warn(`it cannot reach a leader. ${describeError(error)}`);
      throw error;
    });
    const now = this.#host.clock.now();
    // One interval counts for half of the limit at most, because the whole store may have been down.
    this.#unreadMs += Math.min(now - (this.#renewedAt ?? now), READ_MS / 2);
    this.#renewedAt = now;
    if (!this.#isReading) void this.#read(member);
    return result;
  }

  async #read({ id, heartbeat }: OwnershipMember): Promise<void> {
    // A replica that has applied the previous heartbeat keeps up, so the leader need not be asked.
    const keepsUp = this.#replica.state.ownership?.members.some(
      (each) => each.id === id && each.heartbeat >= heartbeat - 1,
    );
    const limit = { timeoutMs: READ_MS };
    this.#isReading = true;
    const hasFailed = await Promise.all([
      keepsUp || this.#replica.catchUp(limit),
      this.#system.ask(this.#replica.actor.address, AFTER_WRITES, limit),
    ]).then(
      () => false,
      () => true,
    );
    this.#isReading = false;
    if (hasFailed) return;
    this.#unreadMs = 0;
    this.#hasWarned = false;
  }

  #warn(reason: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#host.warn(
      'ENTITY_REPLICA_BEHIND',
      `This node cannot read the entities "${this.#name}", and gives up their shards: ${reason}`,
    );
  }
}
