import { SynodError } from '@synod/protocol';
import type { RequestDelivery } from '@synod/runtime/internal/wire';
import type { BatchedTable } from '../batched-table.ts';
import { storeUnavailableError } from '../errors.ts';
import type { EntityBatch, EntityOperation, EntityResult } from '../requests.ts';
import { needsRetry, notHandled } from '../routing/results.ts';
import { readStoredEntity } from '../row/view.ts';
import type { EntitySettings } from '../settings.ts';
import type { EntityRouter } from './router.ts';

/** The time between two reads for a watcher that reaches no owner, in milliseconds. */
const POLL_MS = 500;

const isRead = ({ type, isMigration }: EntityOperation) =>
  (type === 'read' && !isMigration) || type === 'watch' || type === 'poll';

/** Sends the batches of a client. It answers reads from the store, so that they need no host. */
export class ClientSender {
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #router: EntityRouter | undefined;

  /** Without a `router`, no host can be reached. */
  constructor(settings: EntitySettings, table: BatchedTable, router: EntityRouter | undefined) {
    this.#settings = settings;
    this.#table = table;
    this.#router = router;
  }

  /** Tries a batch once. It never rejects. */
  async send(batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const operations = batch.requests.map(({ operation }) => operation);
    // Only an owner can tell a watcher of every step.
    const router = operations.every((each) => each.type === 'read' && isRead(each)) ? undefined : this.#router;
    const results = router ? await router.send(batch, delivery) : notHandled(batch, '');
    let stored: EntityResult | undefined;
    for (const [at, operation] of operations.entries()) {
      if (!needsRetry(results[at] as EntityResult)) continue;
      if (isRead(operation)) {
        stored ??= await (operation.type === 'poll' ? this.#poll(batch.id, operation, delivery) : this.#read(batch.id));
        results[at] = stored;
      } else if (!router) results[at] = { error: this.#readOnlyError() };
      // Later reads wait for this write.
      else break;
    }
    return results;
  }

  #read(id: string): Promise<EntityResult> {
    return readStoredEntity(this.#settings, this.#table, id).catch((cause) => ({
      error: storeUnavailableError(cause),
    }));
  }

  async #poll(id: string, { after }: EntityOperation, delivery: RequestDelivery): Promise<EntityResult> {
    await new Promise<void>((resolve) => this.#settings.clock.setTimer(resolve, POLL_MS));
    if (delivery.isWithdrawn) return { snapshots: [] };
    const result = await this.#read(id);
    return 'snapshots' in result && result.snapshots[0]?.revision === after ? { snapshots: [] } : result;
  }

  #readOnlyError(): SynodError {
    return new SynodError(
      'ENTITY_READ_ONLY',
      `This client can only read the entities "${this.#settings.name}"; to write, give it a transport and the shared store of the hosts, or remove host: false.`,
    );
  }
}
