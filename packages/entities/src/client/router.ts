import type { OwnershipMember, OwnershipTable } from '@synod/machines/shard-ownership';
import { isSynodError } from '@synod/protocol';
import { internalsOf, wallTime } from '@synod/runtime/hosting';
import type { RequestDelivery } from '@synod/runtime/wire';
import { storeUnavailableError } from '../errors.ts';
import { rowIdOf, shardOfRow } from '../ids.ts';
import type { EntityServer } from '../owner/server.ts';
import type { Ownership } from '../ownership.ts';
import type { EntityBatch, EntityResult } from '../requests.ts';
import { OwnerLink } from '../routing/link.ts';
import { isHostMember, newestStayingVersion } from '../routing/members.ts';
import { awaitingVersion, needsRetry, notHandled, resultForAll, versionNeededFor } from '../routing/results.ts';
import type { EntitySettings } from '../settings.ts';

/** How long a request waits for a store that has failed, in milliseconds. The store may be back before this instance has noticed. */
const RECOVERY_MS = 1_500;

/** The most instances through which an owner that does not answer is tried. */
const MAX_RELAYS = 3;

/** Carries batches of requests to the owners of their entities. An owner with too old a version never handles one. */
export class EntityRouter {
  readonly #settings: EntitySettings;
  readonly #server: EntityServer;
  readonly #ownership: Ownership;
  /** The other hosts, by their ids. */
  readonly #links = new Map<string | null, OwnerLink>();
  /** For each node, the member whose URL the transport has. */
  #addressed = new Map<string, OwnershipMember>();
  #bundles = 0;

  constructor(settings: EntitySettings, server: EntityServer, ownership: Ownership) {
    this.#settings = settings;
    this.#server = server;
    this.#ownership = ownership;
    ownership.table$.subscribe((table) => this.#follow(table));
  }

  /** Tries a batch once. It never rejects. */
  send(batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const { shards, version: own } = this.#settings;
    const shard = shardOfRow(rowIdOf(batch.id), shards);
    const version = versionNeededFor(batch, own);
    if (version === own && this.#server.serves(shard)) return this.#server.handle(batch).then(this.#checked);
    if (version > own) {
      const newest = Math.max(own, newestStayingVersion(this.#ownership.table$.value));
      if (version > newest && this.#settings.isHost) return this.#sendUpTo(newest, batch, delivery);
    }
    return new Promise((resolve) => {
      const settle = (results: EntityResult[]) => resolve(this.#checked(results));
      const { owner = null, token = 0 } = this.#ownership.table$.value.shards[shard] ?? {};
      const link = this.#links.get(owner);
      // An upgraded owner hands its shard over when it sees the version. An owner of 0.3.0 would handle the batch.
      const isTooOld = link ? !link.isUpgraded && link.owner.version < version : this.#server.serves(shard);
      const refusal = this.#storeFailure(batch) ?? (isTooOld && !link ? undefined : this.#obstacle(batch, link));
      if (refusal) return settle(refusal);
      if (link && !isTooOld) return link.send({ batch, shard, token, delivery, settle });
      this.#ownership.demand({ shard, token, version });
      settle(awaitingVersion(batch, version));
    });
  }

  /** Sends the requests for which a version runs. The others wait, and the next heartbeat is soon enough to find their version. */
  async #sendUpTo(newest: number, batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const requests = batch.requests.filter(({ operation }) => (operation.version ?? 0) <= newest);
    const results = requests.length > 0 ? await this.send({ ...batch, requests }, delivery) : [];
    const [waiting] = awaitingVersion(batch, versionNeededFor(batch, newest));
    return batch.requests.map((request) => results[requests.indexOf(request)] ?? (waiting as EntityResult));
  }

  readonly #checked = (results: EntityResult[]): EntityResult[] => {
    if (results.some(needsRetry)) this.#ownership.refresh();
    return results;
  };

  #storeFailure(batch: EntityBatch): EntityResult[] | undefined {
    const { failure } = this.#ownership;
    if (!failure) return undefined;
    const error = isSynodError(failure) ? failure : storeUnavailableError(failure);
    const hasWaited = batch.requests.some(({ at }) => wallTime(this.#settings.clock) - at >= RECOVERY_MS);
    return hasWaited ? resultForAll(batch, { error }) : notHandled(batch, error.message);
  }

  #obstacle(batch: EntityBatch, link: OwnerLink | undefined): EntityResult[] | undefined {
    const { system } = this.#settings;
    if (!link) return notHandled(batch, 'its shard has no owner.');
    const { node } = link.owner;
    if (node === system.node) return notHandled(batch, `its owner is another process with the node name ${node}.`);
    if (internalsOf(system).transport) return undefined;
    return notHandled(batch, `its owner is ${node}, and this system has no transport.`);
  }

  #follow({ members, shards }: OwnershipTable): void {
    const hosts = members.filter((member) => isHostMember(member) && member.id !== this.#settings.instance);
    for (const [id, link] of this.#links) {
      const isMember = hosts.some((host) => host.id === id);
      link.abandonMoved(isMember ? shards : []);
      if (!isMember) this.#links.delete(id);
    }
    for (const host of hosts) {
      if (this.#links.has(host.id)) continue;
      const [nextNumber, relays] = [() => ++this.#bundles, () => this.#relaysTo(host)];
      this.#links.set(host.id, new OwnerLink(this.#settings, host, nextNumber, relays));
    }
    this.#learnAddresses(hosts);
  }

  #relaysTo(owner: OwnershipMember): string[] {
    return [...this.#addressed.values()]
      .filter(({ id, node, isLeaving }) => !isLeaving && node !== owner.node && this.#links.get(id)?.isUpgraded)
      .slice(0, MAX_RELAYS)
      .map(({ node }) => node);
  }

  /** Of two members with one node name, the one that takes shards is dialled. */
  #learnAddresses(hosts: readonly OwnershipMember[]): void {
    const { system } = this.#settings;
    const { transport } = internalsOf(system);
    const before = this.#addressed;
    const stayingLast = hosts.toSorted((a, b) => Number(b.isLeaving) - Number(a.isLeaving));
    this.#addressed = new Map(stayingLast.map((host) => [host.node, host]));
    this.#addressed.delete(system.node);
    for (const { id, node, url } of this.#addressed.values()) {
      if (url === null || before.get(node)?.id === id) continue;
      try {
        transport?.learn?.(node, url);
        // The node may come back under its name at another address.
        if (!system.cluster) transport?.release?.(node);
      } catch (error) {
        system.failed(`Connecting to the instance ${node}`, error);
      }
    }
  }
}
