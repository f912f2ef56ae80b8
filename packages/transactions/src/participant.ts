import { type Address, actorOf, nodeOf } from '@synod/protocol';
import { Call } from './call.ts';
import { unpackOperation } from './codec.ts';
import { describeFailure, resourceUnknownError } from './errors.ts';
import { type ChartItem, processesOf } from './messages.ts';
import { Part } from './part.ts';
import { backOffMs } from './scheduler.ts';
import { provenDecision } from './store.ts';
import type { Decision } from './types.ts';

/** A node with this many open parts refuses new transactions. */
export const MAX_OPEN = 10_000;

/** The part that calls a resource: `prepare` once its intent is durable, and `commit` or `abort` once the decision is. */
export class Participant extends Part {
  /** Settles when `prepare` has. */
  #preparing: Promise<void> | undefined;
  /** The call in progress. */
  #call: Call | undefined;

  override receive(item: ChartItem): void {
    const { row } = this;
    if (item.message.type !== this.charts.request || row.decision) return super.receive(item);
    if (this.isOpen || item.from !== row.header.coordinator) return;
    const obstacle = item.operation && this.#obstacle();
    this.#tell('preparing');
    if (!item.operation || obstacle) return this.#refuse(obstacle ?? 'was not asked to prepare.');
    row.operation = item.operation;
    this.save();
    this.whenDurable(() => {
      if (!row.decision) this.#preparing = this.#prepare();
    });
  }

  giveUp(reason: string): void {
    if (this.row.decision || this.isUncertain) return;
    this.explain(reason);
    this.#tell('refused');
  }

  /** Fires the signal of the call in progress. */
  interrupt(): void {
    if (this.#call) Call.interrupt(this.#call);
  }

  protected awaited(): readonly Address[] {
    const { header, self } = this.row;
    if (!this.isUncertain) return [];
    if (this.timeouts === 0) return [header.coordinator];
    const silent = processesOf(header).filter((each) => each !== self && this.isSilent(each));
    return silent.length > 0 ? silent : [header.coordinator];
  }

  /** After a failed attempt to decide, the peers get at least as much time to answer as they had to vote. */
  protected override delayOf(delayMs: number): number {
    return this.isBlocked ? Math.max(delayMs, 1.1 * this.row.header.prepareTimeoutMs) : delayMs;
  }

  protected recover(): void {
    if (this.row.decision || this.isUncertain) return;
    this.#tell('preparing');
    this.#refuse('restarted while it prepared.');
  }

  protected override replay(): void {
    this.#tell('applied');
  }

  protected decided(decision: Decision): void {
    this.interrupt();
    void this.#apply(decision);
  }

  /** Returns the reason why the resource must not prepare. If there is none, the key is now bound to this transaction. */
  #obstacle(): string | undefined {
    const { row, host } = this;
    if (this.owner.isClosing) return 'shut down.';
    if (!host.settings.resources.has(actorOf(row.self))) return 'does not exist.';
    if (host.store.mayHaveErased(row.id)) return 'got the request too late.';
    if (this.owner.open.size >= MAX_OPEN) return 'is on a node with too many open transactions.';
    return host.store.bind(row).id === row.id ? undefined : 'knows the key from another transaction.';
  }

  #tell(progress: keyof typeof this.charts.events): void {
    for (const type of this.charts.events[progress]) this.deliver({ type });
  }

  #refuse(why: string): void {
    this.giveUp(`${this.row.self} ${why}`);
  }

  async #prepare(): Promise<void> {
    const { prepareTimeoutMs } = this.row.header;
    // The coordinator times out first, unless it has failed.
    const timer = this.host.scheduler.after(1.1 * prepareTimeoutMs, () =>
      this.#refuse(`did not vote within ${prepareTimeoutMs} ms.`),
    );
    const refusal = await this.#invoke('prepare').then(
      (result) => (result === false ? 'refused.' : undefined),
      (error: unknown) => `failed to prepare: ${describeFailure(error)}`,
    );
    timer.cancel();
    if (refusal) this.#refuse(refusal);
    else this.#tell('prepared');
  }

  async #apply(decision: Decision): Promise<void> {
    const { scheduler, runtime, endpoint } = this.host;
    const { id, self, header, operation, reason } = this.row;
    await this.#preparing;
    for (let failures = 0; operation; failures++) {
      try {
        await this.#invoke(decision);
        break;
      } catch (error) {
        if (scheduler.isStopped) return;
        this.error = describeFailure(error);
        runtime.warn('TRANSACTION_RESOURCE_FAILED', `${self} failed to ${decision}, and retries: ${this.error}`, error);
        await scheduler.sleep(backOffMs(failures));
      }
    }
    if (scheduler.isStopped) return;
    this.#tell('applied');
    this.finish();
    // A report confirms that the key is bound, which is certain only with an operation.
    if (!operation && header.key !== undefined) return;
    const [to, proven] = [header.coordinator, provenDecision(this.row)];
    endpoint.send(nodeOf(to), {
      kind: 'report',
      id,
      from: self,
      to,
      first: id,
      decision,
      proven,
      isApplied: true,
      reason,
    });
  }

  async #invoke(method: 'prepare' | Decision): Promise<unknown> {
    const { settings, store, scheduler } = this.host;
    const { id, self, operation } = this.row;
    if (scheduler.isStopped) return false;
    const resource = settings.resources.get(actorOf(self));
    if (!resource) throw resourceUnknownError(self);
    const call = new Call(store.ownerOf(actorOf(self)));
    this.#call = call;
    try {
      return await resource[method](id, operation && unpackOperation(operation), call);
    } finally {
      this.#call = undefined;
      // Steps that run together need less CPU time than steps between the reads and writes of sockets.
      await scheduler.nextTurn();
    }
  }
}
