import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import type { Clock } from '@synod/runtime';

/**
 * Tells a client which hosts run. A crashed host stays in the ownership table until another host evicts it. So the
 * client times the heartbeats as a host would, and takes a host for stopped once it has been silent for its lease.
 */
export class RunningHosts {
  readonly #clock: Clock;
  readonly #readMembers: () => Promise<readonly OwnershipMember[]>;
  /** The last heartbeat of each member, and when this client first saw it. */
  #heard = new Map<string, { readonly heartbeat: number; readonly at: number }>();
  #reading: Promise<number> | undefined;

  constructor(clock: Clock, readMembers: () => Promise<readonly OwnershipMember[]>) {
    this.#clock = clock;
    this.#readMembers = readMembers;
  }

  /** The highest version among the running hosts that take shards, or 0. Overlapping calls share one read. */
  newestVersion(): Promise<number> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #read(): Promise<number> {
    const members = await this.#readMembers();
    const now = this.#clock.now();
    const before = this.#heard;
    this.#heard = new Map();
    let newest = 0;
    for (const { id, heartbeat, leaseMs, version, isLeaving } of members) {
      const last = before.get(id);
      const at = last?.heartbeat === heartbeat ? last.at : now;
      this.#heard.set(id, { heartbeat, at });
      if (!isLeaving && now < at + leaseMs) newest = Math.max(newest, version);
    }
    return newest;
  }
}
