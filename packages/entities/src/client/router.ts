import type { OwnershipTable } from '@synod/machines/shard-ownership';
import { address, describeError, isSynodError, nodeOf } from '@synod/protocol';
import { askRequestHandler, startRequestHandler } from '@synod/replicated/request-handler';
import { internalsOf, wallTime } from '@synod/runtime/hosting';
import type { RequestDelivery } from '@synod/runtime/wire';
import { storeUnavailableError } from '../errors.ts';
import { rowIdOf, shardOfRow } from '../ids.ts';
import type { EntityServer } from '../owner/server.ts';
import type { Ownership } from '../ownership.ts';
import {
  type EntityBatch,
  type EntityResult,
  entityBatchSchema,
  LONG_POLL_MS,
  packResults,
  unpackResults,
} from '../requests.ts';
import type { EntitySettings } from '../settings.ts';

/** How long an owner may take before a batch is sent again, in milliseconds. */
const ANSWER_MS = 2_000;

/** How long a request waits for a store that has failed, in milliseconds. The store may be back before this instance has noticed. */
const RECOVERY_MS = 1_500;

const forAll = ({ requests }: EntityBatch, result: EntityResult): EntityResult[] => requests.map(() => result);

/** Carries batches of requests to the owners of their entities, and accepts those of other instances. */
export class EntityRouter {
  readonly #settings: EntitySettings;
  readonly #server: EntityServer;
  readonly #ownership: Ownership;
  readonly #actor: string;
  /** The node of each member, by its id. */
  #nodes = new Map<string | null, string>();
  /** The unanswered batches sent to other nodes, each with the fencing token of its shard's owner. */
  readonly #forwarded = new Set<{ readonly shard: number; readonly token: number; abandon(): void }>();

  constructor(settings: EntitySettings, server: EntityServer, ownership: Ownership) {
    this.#settings = settings;
    this.#server = server;
    this.#ownership = ownership;
    this.#actor = `${settings.name}.requests`;
    ownership.table$.subscribe((table) => this.#follow(table));
  }

  /** Only members may call, and not every node that the transport admits, such as a web page. */
  listen(): Promise<{ stop(): Promise<void> }> {
    const { system } = this.#settings;
    return startRequestHandler(system, this.#actor, entityBatchSchema, async (batch, from) => {
      const results =
        this.#nodes.get(batch.caller) === nodeOf(from)
          ? await this.#server.handle(batch)
          : forAll(batch, { retry: `${system.node} does not know this instance.`, definite: true });
      return packResults(this.#checked(results));
    });
  }

  /** Tries a batch once. It never rejects. */
  async send(batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const shard = shardOfRow(rowIdOf(batch.id), this.#settings.shards);
    return this.#checked(
      await (this.#server.serves(shard) ? this.#server.handle(batch) : this.#forward(shard, batch, delivery)),
    );
  }

  #checked(results: EntityResult[]): EntityResult[] {
    if (results.some((result) => 'retry' in result)) this.#ownership.refresh();
    return results;
  }

  async #forward(shard: number, batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const { system, clock } = this.#settings;
    const { table$, failure } = this.#ownership;
    if (failure) {
      const error = isSynodError(failure) ? failure : storeUnavailableError(failure);
      const hasWaited = batch.requests.some(({ at }) => wallTime(clock) - at >= RECOVERY_MS);
      return forAll(batch, hasWaited ? { error } : { retry: error.message, definite: true });
    }
    const { owner = null, token = 0 } = table$.value.shards[shard] ?? {};
    const node = this.#nodes.get(owner);
    if (node === undefined || node === system.node)
      return forAll(batch, { retry: 'its shard has no owner.', definite: true });
    const timeoutMs = ANSWER_MS + (batch.requests[0]?.operation.type === 'poll' ? LONG_POLL_MS : 0);
    const forwarded = { shard, token, abandon() {} };
    this.#forwarded.add(forwarded);
    try {
      const answer = await new Promise((resolve, reject) => {
        forwarded.abandon = () => reject(new Error('it has lost the shard.'));
        askRequestHandler(system, address(this.#actor, node), batch, timeoutMs, delivery).then(resolve, reject);
      });
      return unpackResults(answer as Uint8Array);
    } catch (error) {
      const retry = `its owner ${node} did not answer: ${describeError(error)}`;
      return forAll(batch, { retry, definite: isSynodError(error) && error.definite });
    } finally {
      delivery.withdraw();
      this.#forwarded.delete(forwarded);
    }
  }

  #follow({ members, shards }: OwnershipTable): void {
    const { system } = this.#settings;
    const { transport } = internalsOf(system);
    const isSame = members.length === this.#nodes.size && members.every(({ id }) => this.#nodes.has(id));
    for (const { node, url } of isSame ? [] : members) {
      if (url === null || node === system.node) continue;
      try {
        transport?.learn?.(node, url);
        // The node may come back under its name at another address.
        if (!system.cluster) transport?.release?.(node);
      } catch (error) {
        system.failed(`Connecting to the instance ${node}`, error);
      }
    }
    this.#nodes = new Map(members.map(({ id, node }) => [id, node]));
    for (const { shard, token, abandon } of this.#forwarded) if (shards[shard]?.token !== token) abandon();
  }
}
