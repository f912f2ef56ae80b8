import type { TraceRecord } from '@synod/protocol';
import type { EntitySource } from '../apps/entities/source.ts';
import { entityTypeOfAddress } from '../pure/system/entity-address.ts';

export interface EntitySecrets {
  /** Hides the secrets of `value`, and its quotations of the secrets within `quoted`. */
  hide(value: unknown, quoted: unknown): unknown;
  readonly source: EntitySource;
}

/** The fields of trace records that hold an app's data. */
const DATA_FIELDS = ['context', 'input', 'output', 'changed', 'event', 'message', 'error', 'reason', 'text', 'detail'];

/** The latest values of an actor, which an error may quote. */
interface Quotable {
  readonly parent: Quotable | undefined;
  readonly context: object;
  event?: object;
}

const isFailure = (event: { type?: string }): boolean =>
  'error' in event || /^xstate\.\w+\.(reject|error)$/.test(event.type ?? '');

/** Hides the secrets of entities in one trace. */
export class EntityRedactor {
  readonly #secretsOf: (name: string | undefined) => EntitySecrets | undefined;
  readonly #actors = new Map<unknown, Quotable>();

  constructor(secretsOf: (name: string | undefined) => EntitySecrets | undefined) {
    this.#secretsOf = secretsOf;
  }

  redact(record: TraceRecord): TraceRecord {
    this.#track(record);
    let shown = record as unknown as Record<string, unknown>;
    for (const address of [shown.actor, shown.from, shown.to]) {
      const secrets = this.#secretsOf(/^([\w-]+)(?:[/#]|\.requests@)/.exec(String(address))?.[1]);
      if (!secrets) continue;
      const actor = this.#actors.get(address);
      // Searching the whole context at each ordinary step would slow the app down.
      const mayQuote =
        /^(spawn|crash|note|drop)$/.test(record.type) || isFailure(Object(shown.message ?? actor?.event));
      const quoted = mayQuote ? actor : undefined;
      if (!quoted && secrets.source.redact.length === 0) continue;
      shown = { ...shown };
      for (const field of DATA_FIELDS) if (field in shown) shown[field] = secrets.hide(shown[field], quoted);
    }
    return shown as unknown as TraceRecord;
  }

  #track(record: TraceRecord): void {
    if (record.type === 'spawn' && this.#secretsOf(entityTypeOfAddress(record.actor)))
      this.#actors.set(record.actor, {
        parent: this.#actors.get(record.parent),
        context: { ...Object(record.context) },
      });
    const actor = 'actor' in record && this.#actors.get(record.actor);
    if (!actor) return;
    if (record.type === 'receive') actor.event = record.event;
    if (record.type === 'transition') Object.assign(actor.context, record.changed);
    if (record.type !== 'stop' && record.type !== 'crash') return;
    // Notes on a failure follow the actor's last record.
    setTimeout(() => this.#actors.get(record.actor) === actor && this.#actors.delete(record.actor));
  }
}
