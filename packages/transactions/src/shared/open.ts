import { wallTime } from '@synod/runtime/internal/hosting';
import { unpack } from '../codec.ts';
import type { StoredRecord } from '../decisions.ts';
import type { Records } from '../leftovers.ts';
import { isId } from '../messages.ts';
import type { Held } from '../resources.ts';
import { leaseMsOf, type SharedContext, withStore } from './context.ts';
import { SharedTransaction } from './transaction.ts';

/** Leases are renewed, and overdue records are taken, this often within one lease. */
const TICKS = 4;

/**
 * The transactions that this instance runs: its own, and those that it took from silent instances.
 * Leases only avoid needless takeovers. Atomicity rests on the store, which keeps the first decision.
 */
export class OpenTransactions implements Records {
  readonly all = new Map<string, SharedTransaction>();
  /** Set at shutdown. No further transaction begins. */
  isClosing = false;
  readonly #host: SharedContext;

  constructor(host: SharedContext) {
    this.#host = host;
  }

  add(id: string, operations: Iterable<readonly [string, Uint8Array]>): SharedTransaction {
    const transaction = new SharedTransaction(this.#host, id, operations, () => this.all.delete(id));
    this.all.set(id, transaction);
    return transaction;
  }

  async find(id: string): Promise<StoredRecord | undefined> {
    return isId(id) ? withStore(this.#host, (store) => store.update({ id })) : undefined;
  }

  async takeOver(record: StoredRecord): Promise<void> {
    const { id, resources } = record;
    const packed = await withStore(this.#host, (store) => store.operationsOf(id));
    if (!packed || this.all.has(id) || this.#host.scheduler.isStopped) return;
    const operations = unpack(packed) as Uint8Array[];
    this.add(
      id,
      resources.map((name, index) => [name, operations[index] as Uint8Array]),
    ).takeOver(record);
  }

  *unfinished() {
    for (const { id, pending } of this.all.values())
      for (const { resource } of pending.values()) yield { id, resource };
  }

  /** An unfinished record is left to its lease. If the store does not answer, the transaction counts as an orphan. */
  async finish(held: Held): Promise<boolean> {
    const { resources } = this.#host;
    const record = await this.find(held.id).catch(() => undefined);
    if (!record?.isFinished) return record !== undefined;
    const name = record.resources.find((each) => resources.ownerOf(each) === held.owner);
    if (name === undefined || resources.find(name) !== resources.find(held.resource)) return false;
    await this.takeOver(record);
    return true;
  }

  watch(): void {
    void this.#repeat(() => Promise.all(Array.from(this.all.values(), (each) => this.#renew(each))));
    void this.#repeat(() => this.#takeOverdue());
  }

  /** `withStore` has logged a failure, and the next round repeats the work. */
  async #repeat(work: () => Promise<unknown>): Promise<never> {
    for (;;) await Promise.allSettled([work(), this.#host.scheduler.sleep(leaseMsOf(this.#host) / TICKS)]);
  }

  /**
   * An instance that cannot apply a decision lets the lease end, so that others try too.
   * They would take a lost transaction for committed.
   */
  async #renew({ id, since, pending, decidedAt }: SharedTransaction): Promise<void> {
    const { runtime, settings } = this.#host;
    const leaseMs = leaseMsOf(this.#host);
    const operations = [...pending.values()];
    const isSlow = decidedAt !== undefined && runtime.clock.now() - decidedAt > settings.prepareTimeoutMs;
    const keepsLease = !isSlow || operations.some(({ isLost }) => isLost);
    if (operations.some(({ lacksResource }) => lacksResource)) {
      if ((await this.find(id))?.isFinished) for (const each of operations) each.dropIfMissing();
    } else if (keepsLease && Math.abs(wallTime(runtime.clock) - since) >= leaseMs / TICKS)
      await withStore(this.#host, (store) => store.update({ id, leaseMs }));
  }

  async #takeOverdue(): Promise<void> {
    const host = this.#host;
    const records = await withStore(host, (store) => store.takeOverdue([...this.all.keys()], leaseMsOf(host)));
    if (records.length > 0)
      host.runtime.warn(
        'TRANSACTION_TAKEN_OVER',
        `${host.node} finishes transactions whose instance has stopped or stalled.`,
      );
    await Promise.all(records.map((record) => this.takeOver(record)));
  }
}
