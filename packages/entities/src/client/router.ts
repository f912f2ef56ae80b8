import type { OwnershipMember, OwnershipTable } from '@synod/machines/internal/shard-ownership';
import { isSynodError } from '@synod/protocol';
import { isHostMember, newestStayingVersion } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import type { EntityBatch, EntityResult, SettleBatch } from '../requests/requests.ts';
import { awaitingVersion, needsRetry, notHandled, resultForAll, versionNeededFor } from '../requests/results.ts';
import { type BatchTry, OwnerLink } from '../routing/link.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { storeUnavailableError } from '../shared/errors.ts';
import { rowIdOf, shardOfRow } from '../values/ids.ts';
import type { SendBatch } from './call-queue.ts';

/**
 * How long a request waits for a store that has failed, in milliseconds.
 * The store may be back before this instance has noticed.
 */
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

  readonly send: SendBatch = (batch, delivery, onResults) => {
    const { shards, isHost, version: own } = this.#settings;
    const shard = shardOfRow(rowIdOf(batch.id), shards);
    const version = versionNeededFor(batch, own);
    const settle: SettleBatch = (results) => {
      if (results.some(needsRetry)) this.#ownership.refresh();
      onResults(results);
    };
    if (version === own && this.#server.serves(shard)) return this.#server.handle(batch, settle);
    // The next heartbeat is soon enough to find a version that does not run.
    if (version > own && isHost && version > newestStayingVersion(this.#ownership.table$.value))
      return onResults(awaitingVersion(batch, version));
    const { owner = null, token = 0 } = this.#ownership.table$.value.shards[shard] ?? {};
    const refusal =
      this.#storeFailure(batch) ?? this.#forward({ batch, shard, token, delivery, settle }, owner, version);
    if (refusal) settle(refusal);
  };

  /** Returns results only if the batch cannot be sent. */
  #forward(attempt: BatchTry, owner: string | null, version: number): EntityResult[] | undefined {
    const { system, internals, transportAdvice } = this.#settings;
    const { batch, shard, token } = attempt;
    if (this.#server.serves(shard)) {
      this.#ownership.demand({ shard, token, version });
      return awaitingVersion(batch, version);
    }
    const link = this.#links.get(owner);
    if (!link) return notHandled(batch, 'its shard has no owner.');
    const { node } = link.owner;
    if (node === system.node) return notHandled(batch, `its owner is another process with the node name ${node}.`);
    if (!internals.transport)
      return notHandled(batch, `its owner is ${node}, and this system has no transport.${transportAdvice}`);
    return void link.send(attempt);
  }

  #storeFailure(batch: EntityBatch): EntityResult[] | undefined {
    const { failure } = this.#ownership;
    if (!failure) return undefined;
    const error = isSynodError(failure) ? failure : storeUnavailableError(failure);
    const hasWaited = batch.requests.some(({ at }) => this.#settings.wallTime() - at >= RECOVERY_MS);
    return hasWaited ? resultForAll(batch, { error }) : notHandled(batch, error.message);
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
      const nextNumber = () => ++this.#bundles;
      const relays = () => this.#relaysTo(host);
      this.#links.set(host.id, new OwnerLink(this.#settings, host, nextNumber, relays));
    }
    this.#learnAddresses(hosts);
  }

  #relaysTo(owner: OwnershipMember): string[] {
    return [...this.#addressed.values()]
      .filter(({ node, isLeaving }) => !isLeaving && node !== owner.node)
      .slice(0, MAX_RELAYS)
      .map(({ node }) => node);
  }

  /** If two members have one node name, the one that takes shards is dialled. */
  #learnAddresses(hosts: readonly OwnershipMember[]): void {
    const { system, internals } = this.#settings;
    const before = this.#addressed;
    const stayingLast = hosts.toSorted((a, b) => Number(b.isLeaving) - Number(a.isLeaving));
    this.#addressed = new Map(stayingLast.map((host) => [host.node, host]));
    this.#addressed.delete(system.node);
    for (const { id, node, url } of this.#addressed.values()) {
      if (url === null || before.get(node)?.id === id) continue;
      try {
        internals.transport?.learn?.(node, url);
        // The node may come back under its name at another address.
        if (!system.cluster) internals.transport?.release?.(node);
      } catch (error) {
        system.failed(`Connecting to the instance ${node}`, error);
      }
    }
  }
}
