import { SynodError } from '@synod/protocol';
import type { EntitySummary } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { computedRowsOf } from './computed-rows.ts';
import type { KindRows } from './kind-rows.ts';
import { hasField, LOAD_PAGE, pagesOfRows, SAMPLE_ROWS } from './rows.ts';

interface Difference {
  readonly id: string;
  /** The stored fields for which the option `fields` now gives another value. */
  readonly names: readonly string[];
}

/** Notices that the option `fields` has changed without a new version, by running it on some stored entities. */
export class FieldSample {
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #rows: KindRows;
  /** The fields that have changed without a new version. Each has the row after which a stale value may follow. */
  readonly #changed = new Map<string, string | undefined>();
  #taking: Promise<void> | undefined;

  constructor(settings: EntitySettings, table: BatchedTable, rows: KindRows) {
    this.#settings = settings;
    this.#table = table;
    this.#rows = rows;
  }

  /** Takes the sample, once. After a failure, the next call tries again. */
  take(): Promise<void> {
    this.#taking ??= this.#take().catch((error: unknown) => {
      this.#taking = undefined;
      throw error;
    });
    return this.#taking;
  }

  /** @throws SynodError `ENTITY_QUERY_INCOMPLETE` while a row of this version has an outdated value in these fields. */
  async check(names: readonly string[]): Promise<void> {
    if (names.length > 0) await this.take();
    for (const name of names) if (this.#changed.has(name)) await this.#checkAllRows(name);
  }

  async #take(): Promise<void> {
    const { fields, warn } = this.#settings;
    if (!fields) return;
    for (const found of await this.#differencesIn(await this.#rows.stored.list({ limit: SAMPLE_ROWS })))
      for (const name of found.names)
        if (!this.#changed.has(name)) {
          this.#changed.set(name, undefined);
          warn('ENTITY_QUERY_INCOMPLETE', this.#errorOf(name, found.id).message);
        }
  }

  /** Steps, `FieldScan` and `migrateAll` renew rows on any instance. Each call goes on where the last one failed. */
  async #checkAllRows(name: string): Promise<void> {
    for await (const page of pagesOfRows(this.#rows.stored, {}, this.#changed.get(name), LOAD_PAGE)) {
      const differences = await this.#differencesIn(page);
      const stale = differences.find(({ names }) => names.includes(name));
      if (stale) throw this.#errorOf(name, stale.id);
      // Another call may have ended the search meanwhile.
      if (!this.#changed.has(name)) return;
      this.#changed.set(name, page.at(-1)?.id ?? this.#changed.get(name));
    }
    this.#changed.delete(name);
  }

  async #differencesIn(page: readonly EntitySummary[]): Promise<Difference[]> {
    const { version } = this.#settings;
    const current = page.filter(({ details }) => details?.fields && details.version === version);
    const computed = await computedRowsOf(this.#settings, this.#rows.map, this.#table, current);
    return computed.map(({ row, hasFields, stored }) => {
      const differing = Object.entries(stored.details?.fields ?? {}).filter(
        ([name, value]) => hasFields && hasField(row, name) && row.details?.fields?.[name] !== value,
      );
      return { id: row.id, names: differing.map(([name]) => name) };
    });
  }

  #errorOf(field: string, rowId: string): SynodError {
    const { name, version } = this.#settings;
    return new SynodError(
      'ENTITY_QUERY_INCOMPLETE',
      `No query can use the field ${JSON.stringify(field)}, because the option fields now gives another value than ${entityLabel(name, idOfRow(rowId))} has stored. The hosts renew the stored fields in the background, once they all have this function. To avoid the wait, pass version: ${version + 1}, or call migrateAll(). A field must depend only on the entity.`,
    );
  }
}
