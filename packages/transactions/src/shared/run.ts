import { actorOf, nodeOf } from '@synod/protocol';
import { isOtherRequest } from '@synod/statechart/internal';
import { pack, unpack } from '../codec.ts';
import type { DecisionStore, StoredRecord } from '../decisions.ts';
import {
  keyErrorOf,
  otherResourcesError,
  otherWorkError,
  resourceUnknownError,
  timeoutError,
  transactionInvalidError,
} from '../errors.ts';
import type { RunRequest } from '../input.ts';
import { backOffMs, type Timer } from '../scheduler.ts';
import type { TransactionResult } from '../types.ts';
import { leaseMsOf, type SharedContext, withStore } from './context.ts';
import type { OpenTransactions } from './open.ts';

/** The longest pause between two looks at the record of a repeated key. */
const MAX_POLL_MS = 250;

function localOperations({ node, settings }: SharedContext, request: RunRequest): Map<string, Uint8Array> {
  const operations = new Map<string, Uint8Array>();
  for (const [resource, bytes] of request.operations) {
    const name = resource.includes('@') ? actorOf(resource) : resource;
    if (name !== resource && nodeOf(resource) !== node)
      throw transactionInvalidError(
        `resource ${resource}`,
        `with the option decisions, all resources are local, so write ${name}`,
      );
    if (!settings.resources.has(name)) throw resourceUnknownError(resource);
    if (operations.has(name)) throw transactionInvalidError('operations', `name ${name} only once`);
    operations.set(name, bytes);
  }
  return operations;
}

/** One call of `run`. It begins a transaction, or waits for the one that has its key. */
export class SharedRun {
  id: string;
  readonly result: Promise<TransactionResult>;
  readonly #host: SharedContext;
  readonly #open: OpenTransactions;
  readonly #timers: Timer[] = [];
  #known: TransactionResult | undefined;
  #isSettled = false;
  #hasLateWrite = false;
  /** Whether the transaction that has the key has other operations. */
  #isOtherWork = false;
  #resolve!: (result: TransactionResult) => void;
  #reject!: (error: unknown) => void;

  constructor(host: SharedContext, open: OpenTransactions, id: string, request: RunRequest) {
    this.#host = host;
    this.#open = open;
    this.id = id;
    this.result = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    const { timeoutMs } = request;
    this.#timers.push(host.scheduler.after(timeoutMs, () => this.end(timeoutError(this.id, timeoutMs))));
    this.#start(request).catch((error: unknown) => this.end(error));
  }

  /** Resolves if the decision is known, and otherwise rejects with `error`. */
  end(error?: unknown): void {
    this.#isSettled = true;
    for (const timer of this.#timers) timer.cancel();
    const keyError =
      keyErrorOf(this.#known?.reason) ?? (this.#known && this.#isOtherWork ? otherWorkError(this.#known) : undefined);
    if (this.#known && !keyError) this.#resolve(this.#known);
    else this.#reject(keyError ?? error);
  }

  async #start(request: RunRequest): Promise<void> {
    const { id } = this;
    const { key, fingerprint } = request;
    const open = this.#open;
    const operations = localOperations(this.#host, request);
    const resources = [...operations.keys()];
    const packed = pack([...operations.values(), fingerprint]);
    const leaseMs = leaseMsOf(this.#host);
    const record = await this.#persist((store) => store.begin({ id, key, resources, operations: packed, leaseMs }));
    if (!record || this.#host.scheduler.isStopped) return;
    if (record.resources.join() !== resources.join()) throw otherResourcesError(record.id, record.resources);
    if (record.id !== id) {
      const stored = await this.#persist((store) => store.operationsOf(record.id));
      const first = stored && ((unpack(stored) as unknown[])[resources.length] as string | undefined);
      this.#isOtherWork = isOtherRequest(first, fingerprint);
    }
    // After a late answer, an instance may have taken this call's own record.
    if (record.id !== id || record.decision || open.all.has(id)) return this.#follow(record);
    const transaction = open.add(id, operations);
    transaction.onProgress = () => this.#note(transaction, [...transaction.pending.keys()].map(actorOf));
    transaction.hasLateWrite = this.#hasLateWrite;
    transaction.begin(key);
    if (open.isClosing) transaction.giveUp(`The coordinator ${this.#host.node} shut down.`);
  }

  /**
   * Repeats a call of the store until the call of `run` ends.
   * Even a failure without effect says nothing about an earlier call with the key.
   */
  async #persist<T>(call: (store: DecisionStore) => Promise<T>): Promise<T | undefined> {
    for (let failures = 0; !this.#isSettled; failures++) {
      try {
        return await withStore(this.#host, call);
      } catch {
        this.#hasLateWrite = true;
        await this.#host.scheduler.sleep(Math.min(backOffMs(failures), leaseMsOf(this.#host) / 2));
      }
    }
    return undefined;
  }

  async #follow(first: StoredRecord): Promise<void> {
    this.id = first.id;
    for (let record = first, pauseMs = 10; ; pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
      this.#note(record, record.isFinished ? [] : record.resources);
      if (this.#isSettled) return;
      await this.#host.scheduler.sleep(pauseMs);
      record = (await this.#open.find(first.id).catch(() => undefined)) ?? record;
    }
  }

  #note({ id, decision, reason }: Pick<StoredRecord, 'id' | 'decision' | 'reason'>, pending: readonly string[]): void {
    const { scheduler, settings } = this.#host;
    if (!decision || this.#isSettled) return;
    if (!this.#known) this.#timers.push(scheduler.after(settings.prepareTimeoutMs / 2, () => this.end()));
    this.#known = { id, decision, ...(decision === 'abort' && reason !== undefined && { reason }), pending };
    if (pending.length === 0) this.end();
  }
}
