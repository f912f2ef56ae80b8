import { type Address, actorOf, type Message, nodeOf } from '@synod/protocol';
import { type ChartItem, processesOf, workOf } from '../messages.ts';
import { MAX_OPEN } from '../node.ts';
import { describeSilence, Operation } from '../operation.ts';
import type { Decision } from '../types.ts';
import { Part } from './part.ts';
import { provenDecision } from './store.ts';

/** Calls a resource: `prepare` once its intent is durable, and `commit` or `abort` once the decision is. */
export class Participant extends Part {
  override receive(item: ChartItem): void {
    const { row } = this;
    if (item.message.type !== this.charts.request || row.decision) return super.receive(item);
    if (this.isOpen || item.from !== row.header.coordinator) return;
    const obstacle = item.operation && this.#obstacle();
    this.#tell('preparing');
    if (!item.operation || obstacle) return this.#refuse(obstacle ?? 'was not asked to prepare.');
    row.operation = item.operation;
    this.#loadOperation();
    this.save();
    this.whenDurable(() => {
      if (!row.decision) void this.#prepare();
    });
  }

  giveUp(reason: string): void {
    if (this.row.decision || this.isUncertain) return;
    this.explain(reason);
    this.#tell('refused');
  }

  /** Asks the coordinator to abort after a yes vote. It does so only while it still collects votes. */
  withdraw(reason: string): void {
    const { coordinator, prepareTimeoutMs } = this.row.header;
    if (!this.isUncertain) return;
    const item = this.itemFor(coordinator, { type: 'Vote', vote: 'no' } as Message);
    this.host.endpoint.send(nodeOf(coordinator), { ...item, reason });
    this.host.scheduler.after(prepareTimeoutMs / 10, () => this.withdraw(reason));
  }

  protected awaited(): readonly Address[] {
    const { header, self } = this.row;
    if (!this.isUncertain) return [];
    if (this.timeouts === 0) return [header.coordinator];
    const silent = processesOf(header).filter((each) => each !== self && this.isSilent(each));
    return silent.length > 0 ? silent : [header.coordinator];
  }

  protected override delayOf(delayMs: number): number {
    const { participants, ordered, prepareTimeoutMs } = this.row.header;
    // After a failed attempt to decide, the peers get at least as much time to answer as they had to vote.
    if (this.isBlocked) return Math.max(delayMs, 1.1 * prepareTimeoutMs);
    if (!ordered || !this.isUncertain || this.timeouts > 0) return delayMs;
    // A question would abort the peers that have yet to vote. The chart's delay covers one of them.
    const later = participants.length - 1 - participants.indexOf(this.row.self);
    return delayMs + Math.max(0, later - 1) * prepareTimeoutMs;
  }

  protected recover(): void {
    this.#loadOperation();
    if (this.row.decision || this.isUncertain) return;
    this.#tell('preparing');
    this.#refuse('restarted while it prepared.');
  }

  protected override replay(): void {
    this.#tell('applied');
  }

  protected decided(decision: Decision): void {
    void this.#apply(decision);
  }

  #loadOperation(): void {
    const { id, self, operation } = this.row;
    this.operation = operation && new Operation(this.host, id, actorOf(self), operation);
  }

  /** Returns why the resource must not prepare. If there is none, the key is now bound to this transaction. */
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
      this.#refuse(describeSilence(prepareTimeoutMs, [this.operation])),
    );
    const refusal = await this.operation?.prepare(this.row.header);
    timer.cancel();
    if (refusal) this.#refuse(refusal);
    else this.#tell('prepared');
  }

  async #apply(decision: Decision): Promise<void> {
    const { scheduler, endpoint } = this.host;
    const { id, self, header, operation, reason } = this.row;
    await this.operation?.apply(decision);
    if (scheduler.isStopped) return;
    this.#tell('applied');
    this.finish();
    // A report confirms that the key is bound, which is certain only with an operation.
    if (!operation && header.key !== undefined) return;
    const to = header.coordinator;
    const proven = provenDecision(this.row);
    endpoint.send(nodeOf(to), {
      kind: 'report',
      id,
      from: self,
      to,
      first: id,
      work: workOf(header),
      decision,
      proven,
      isApplied: true,
      reason,
    });
  }
}
