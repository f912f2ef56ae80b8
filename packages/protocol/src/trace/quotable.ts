import type { TraceEvent } from './trace.ts';

/** The latest values of an actor, which an error may quote. */
export interface Quotable {
  readonly parent: Quotable | undefined;
  readonly context: object;
  readonly event?: object;
}

/** The fields of trace records that hold an app's data. */
export const APP_DATA_FIELDS = 'context input output changed event message error reason text detail'.split(' ');

/** The name of the entities to which an address belongs: that of an entity, its child, or their actor for requests. */
export const entitiesOfAddress = (address: unknown): string | undefined =>
  /^([\w-]+)(?:[/#]|\.requests@)/.exec(String(address))?.[1];

/** Follows the values of actors through a trace. */
export class QuotableValues {
  readonly #actors = new Map<unknown, { -readonly [Key in keyof Quotable]: Quotable[Key] }>();
  readonly #isFollowed: (address: string) => boolean;

  constructor(isFollowed: (address: string) => boolean) {
    this.#isFollowed = isFollowed;
  }

  /** Later steps of the actor leave the result unchanged. */
  of(address: unknown): Quotable | undefined {
    const actor = this.#actors.get(address);
    return actor && { ...actor };
  }

  next(record: TraceEvent): void {
    if (record.type === 'spawn' && this.#isFollowed(record.actor))
      this.#actors.set(record.actor, { parent: this.#actors.get(record.parent), context: Object(record.context) });
    const actor = 'actor' in record && this.#actors.get(record.actor);
    if (!actor) return;
    if (record.type === 'receive') actor.event = record.event;
    if (record.type === 'transition') actor.context = { ...actor.context, ...record.changed };
    if (record.type !== 'stop' && record.type !== 'crash') return;
    // Notes on a failure follow the actor's last record.
    setTimeout(() => this.#actors.get(record.actor) === actor && this.#actors.delete(record.actor));
  }
}
