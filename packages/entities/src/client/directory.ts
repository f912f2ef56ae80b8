import {
  emptyOwnershipTable,
  type OwnershipMember,
  type OwnershipTable,
  placeWithDemands,
  type VersionDemand,
} from '@synod/machines/internal/shard-ownership';
import { BehaviorSubject } from 'rxjs';
import type { EntityTable } from '../contract/store.ts';
import { guestMember } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';

/** The shortest time between two reads of the table, in milliseconds. */
const REFRESH_MS = 100;

/**
 * A client's copy of the ownership table, which it reads only when a request finds no owner. Each read lists the
 * client as a leaving member. That gives it no shards, and proves to the owners that it has access to the store.
 */
export class OwnerDirectory implements Ownership {
  readonly table$: BehaviorSubject<OwnershipTable>;
  failure: unknown;
  readonly #settings: EntitySettings;
  readonly #update: EntityTable['updateOwnership'];
  /** By shard. */
  readonly #demands = new Map<number, VersionDemand>();
  #heartbeat = 0;
  #reading: Promise<void> | undefined;
  #readAt = -Infinity;
  #isClosed = false;

  constructor(settings: EntitySettings, update: EntityTable['updateOwnership']) {
    this.#settings = settings;
    this.#update = update;
    this.table$ = new BehaviorSubject(emptyOwnershipTable(settings.shards));
  }

  /** Resolves once the table is recent. If the read fails, the table stays as it was. */
  refresh(): Promise<void> | undefined {
    const now = this.#settings.clock.now();
    if (this.#reading || this.#isClosed || now < this.#readAt + REFRESH_MS) return this.#reading;
    this.#readAt = now;
    this.#reading = this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  demand(demand: VersionDemand): void {
    this.#demands.set(demand.shard, demand);
  }

  async handOver(): Promise<void> {}

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#reading;
    if (this.#heartbeat === 0) return;
    const member = this.#nextMember();
    // If the store fails, the hosts evict the client.
    await this.#update({ member, evict: [{ id: member.id, heartbeat: member.heartbeat }], assign: [] }).catch(() => {});
  }

  #nextMember(): OwnershipMember {
    const { instance: id, system, leaseMs } = this.#settings;
    return guestMember(id, system.node, leaseMs, ++this.#heartbeat);
  }

  async #read(): Promise<void> {
    const { demands, wanted } = placeWithDemands(this.table$.value, [...this.#demands.values()]);
    const assign = demands.map((demand) => ({ ...demand, owner: wanted[demand.shard] ?? null }));
    this.#demands.clear();
    try {
      this.table$.next(await this.#update({ member: this.#nextMember(), evict: [], assign }));
      this.failure = undefined;
    } catch (error) {
      this.failure = error;
    }
  }
}
