import { idOfRow } from '../../values/ids.ts';
import type { RowView } from '../context.ts';
import { InboxDelivery } from './delivery.ts';

type Receiver = { readonly row: RowView; readonly machine: { isRunning: boolean }; close(failure: unknown): void };

/**
 * Holds back the timers of a started entity until it has taken the messages from SQL that are older than their time.
 * It delivers those beside the reader, which may be pausing. That is safe, because the receiver filters duplicates.
 */
export class HeldTimers {
  /** Resolves when the timers that are held now have gone on. */
  released = Promise.resolve();
  readonly timers = new Set<{ readonly dueAt: number; post(): void }>();
  readonly #entity: Receiver;
  /** The time of the first message that may still wait, and of the look that found it. */
  #firstAt = Infinity;
  #lookedAt = 0;

  constructor(entity: Receiver) {
    this.#entity = entity;
  }

  /** Call it before the machine starts. */
  async look() {
    const page = await this.#entity.row.host.context.inbox?.load({ id: idOfRow(this.#entity.row.id) });
    this.#firstAt = page?.rows[0]?.at ?? (page?.hasMore ? -Infinity : Infinity);
    this.#lookedAt = this.#entity.row.host.context.wallTime();
    return page;
  }

  /** `post` adds a due timer to the machine's mailbox. Timers keep their order. */
  add(dueAt: number, post: () => void): void {
    if (this.timers.size === 0 && (dueAt <= this.#firstAt || dueAt > this.#lookedAt)) return post();
    this.timers.add({ dueAt, post });
    const delivered = this.released.then(() => this.#deliverBefore(dueAt)).catch((error) => this.#entity.close(error));
    this.released = delivered.then(() => this.release(dueAt));
  }

  /** Call it before the machine gets a message of this time. All earlier messages have then been delivered. */
  release(time: number): void {
    for (const timer of this.timers) if (timer.dueAt <= time && this.timers.delete(timer)) timer.post();
  }

  /** It loads the messages again, because the receipts for those of an earlier look may have expired. */
  async #deliverBefore(dueAt: number): Promise<void> {
    const { row, machine } = this.#entity;
    while (this.#firstAt < dueAt && machine.isRunning) {
      const page = await this.look();
      if (!page) return;
      const later = page.rows.findIndex(({ at }) => at >= dueAt);
      const older = later < 0 ? page.rows : page.rows.slice(0, later);
      const rows = await new InboxDelivery(row.host, () => machine.isRunning).deliver({ ...page, rows: older }, true);
      if (rows.length > 0) await row.host.context.inbox?.remove({ ...page, rows });
      if (rows.length === older.length || !machine.isRunning) continue;
      this.#firstAt = Infinity;
      const text = `The timers of ${row.label} go on before an older message from SQL, which cannot be delivered now.`;
      row.host.context.warn('ENTITY_MESSAGE_OVERTAKEN', text);
    }
  }
}
