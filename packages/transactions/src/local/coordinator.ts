import { type Address, type Message, nodeOf } from '@synod/protocol';
import type { HostStep } from '@synod/protocol/internal/host';
import type { EventObject } from 'xstate';
import type { ChartItem } from '../messages.ts';
import { describeSilence } from '../operation.ts';
import { Part } from './part.ts';
import { nameOf } from './store.ts';

/** The part that collects the votes of a transaction. */
export class Coordinator extends Part {
  #operations: ReadonlyMap<Address, Uint8Array> | undefined;

  get #isVoting(): boolean {
    return this.snapshot.value === this.charts.voting;
  }

  /** Asks for the votes. A participant that gets no operation refuses. */
  begin(operations: ReadonlyMap<Address, Uint8Array> | undefined): void {
    // The requests need not wait for this row: without it, abort is presumed.
    this.owner.open.set(this.name, this);
    this.host.store.save(this.row);
    this.#operations = operations;
    this.start().deliver({ type: 'coordinator.commit' });
  }

  /** Counts a missing vote as no, like the chart's timeout. It does nothing once all have voted. */
  giveUp(reason: string): void {
    if (!this.#isVoting) return;
    this.explain(reason);
    this.deliver({ type: 'Vote', vote: 'no' } as Message, this.awaited()[0]);
  }

  protected awaited(): readonly Address[] {
    const { votes, acks } = this.snapshot.context;
    const answered = this.#isVoting ? votes : acks;
    // A participant that has acknowledged PreCommit may since have decided with the others.
    const missing = this.row.header.participants.filter(
      (each) => !answered.includes(each) || (this.isUncertain && this.isSilent(each)),
    );
    return this.#isVoting && this.row.header.ordered ? missing.slice(0, 1) : missing;
  }

  /** Two-phase commit presumes abort only when it is asked. Asking for the participants releases their locks sooner. */
  protected recover(): void {
    const { header, decision } = this.row;
    if (header.protocol !== 'two-phase' || decision === 'commit') return;
    this.explain(`The coordinator ${this.host.node} restarted.`);
    for (const each of header.participants) this.deliver({ type: 'DecisionRequest' }, each);
  }

  /** `resolve` finishes a coordinator despite missing acknowledgements. Forgetting still needs everyone's consent. */
  protected override replay(): void {
    if (this.state === 'committing') for (const each of this.awaited()) this.deliver({ type: 'Ack' }, each);
  }

  protected decided(): void {
    this.#operations = undefined;
    this.owner.decided(this.row);
  }

  protected override timedOut(event: EventObject): void {
    if (this.#isVoting) {
      const { id, header } = this.row;
      const local = this.awaited().filter((each) => nodeOf(each) === this.host.node);
      const operations = local.map((self) => this.owner.open.get(nameOf({ id, self }))?.operation);
      this.explain(`${this.awaited().join(', ')} ${describeSilence(header.prepareTimeoutMs, operations)}`);
    }
    if (this.isUncertain) this.block();
    super.timedOut(event);
  }

  protected override itemFor(to: Address, message: Message): ChartItem {
    // After its end record, the chart answers as if it had no record.
    // That would mislead a participant restored from a backup.
    const isMisleading = message.type === 'Abort' && this.row.decision === 'commit';
    const item = super.itemFor(to, isMisleading ? { type: 'Commit' } : message);
    if (this.#operations && message.type === this.charts.request) item.operation = this.#operations.get(to);
    return item;
  }

  protected override conclude(step: HostStep): void {
    super.conclude(step);
    if (this.row.decision && this.charts.finished.includes(this.state)) this.finish();
  }
}
