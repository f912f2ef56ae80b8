import type { TraceRecord } from '@synod/protocol';
import { APP_DATA_FIELDS, BEFORE_ENCODING, entitiesOfAddress, QuotableValues } from '@synod/protocol/internal/trace';
import { entityTypeOfAddress } from '../model/system/entity-address.ts';
import type { EntitySource } from '../record/entities/source.ts';

export interface EntitySecrets {
  /** Hides the secrets of `value`, and its quotations of the secrets within `quoted`. */
  hide(value: unknown, quoted: unknown): unknown;
  readonly source: EntitySource;
}

const isFailure = (event: { type?: string }): boolean =>
  'error' in event || /^xstate\.\w+\.(reject|error)$/.test(event.type ?? '');

/** Hides the secrets of entities in one trace. */
export class EntityRedactor {
  readonly #secretsOf: (name: string | undefined) => EntitySecrets | undefined;
  readonly #actors = new QuotableValues((address) => this.#secretsOf(entityTypeOfAddress(address)) !== undefined);

  constructor(secretsOf: (name: string | undefined) => EntitySecrets | undefined) {
    this.#secretsOf = secretsOf;
  }

  redact(record: TraceRecord): TraceRecord {
    this.#actors.next(record);
    let shown = record as unknown as Record<string, unknown>;
    for (const address of [shown.actor, shown.from, shown.to]) {
      const secrets = this.#secretsOf(entitiesOfAddress(address));
      if (!secrets) continue;
      const actor = this.#actors.of(address);
      // Searching the whole context at each ordinary step would slow the app down.
      const mayQuote =
        /^(spawn|crash|note|drop)$/.test(record.type) || isFailure(Object(shown.message ?? actor?.event));
      const quoted = mayQuote ? actor : undefined;
      if (!quoted && secrets.source.redact.length === 0) continue;
      shown = { ...shown };
      // The encoder need not search the record again.
      Reflect.deleteProperty(shown, BEFORE_ENCODING);
      for (const field of APP_DATA_FIELDS) if (field in shown) shown[field] = secrets.hide(shown[field], quoted);
    }
    return shown as unknown as TraceRecord;
  }
}
