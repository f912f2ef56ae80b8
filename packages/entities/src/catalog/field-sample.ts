import { SynodError } from '@synod/protocol';
import type { EntitySummary } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { computedRowOf } from './computed-rows.ts';
import type { KindRows } from './kind-rows.ts';
import { hasField, LOAD_PAGE, pagesOfRows, SAMPLE_ROWS } from './rows.ts';

interface Difference {
  readonly id: string;
  readonly version: number;
  /** The stored fields for which the option `fields` now gives another value. */
  readonly names: readonly string[];
}

/** Notices that the option `fields` has changed, by running it on some stored entities. */
export class FieldSample {
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #rows: KindRows;
  /** The fields that have changed without a new version. Each has the row after which a stale value may follow. */
  readonly #changed = new Map<string, string | undefined>();
  /** The fields that have other values than under an earlier version. */
  readonly #migrated = new Set<string>();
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

  /**
   * Returns whether the rows of earlier versions are known to have outdated values in any of these fields.
   * @throws SynodError `ENTITY_QUERY_INCOMPLETE` for as long as a row of this version has one.
   */
  async check(names: readonly string[]): Promise<boolean> {
    if (names.length > 0) await this.take();
    for (const name of names) if (this.#changed.has(name)) await this.#checkAllRows(name);
    return names.some((name) => this.#migrated.has(name));
  }

  async #take(): Promise<void> {
    const { fields, version, warn } = this.#settings;
    if (!fields) return;
    for (const found of await this.#differencesIn(await this.#rows.stored.list({ limit: SAMPLE_ROWS })))
      for (const name of found.names)
        if (found.version < version) this.#migrated.add(name);
        else if (!this.#changed.has(name)) {
          this.#changed.set(name, undefined);
          warn('ENTITY_QUERY_INCOMPLETE', this.#errorOf(name, found.id).message);
        }
  }

  /** Steps and `migrateAll` renew rows, also on other instances. Each call goes on where the last one has failed. */
  async #checkAllRows(name: string): Promise<void> {
    const { version } = this.#settings;
    for await (const page of pagesOfRows(this.#rows.stored, {}, this.#changed.get(name), LOAD_PAGE)) {
      const differences = await this.#differencesIn(page.filter(({ details }) => details?.version === version));
      const stale = differences.find(({ names }) => names.includes(name));
      if (stale) throw this.#errorOf(name, stale.id);
      // Another call may have ended the search meanwhile.
      if (!this.#changed.has(name)) return;
      this.#changed.set(name, page.at(-1)?.id ?? this.#changed.get(name));
    }
    this.#changed.delete(name);
  }

  async #differencesIn(page: readonly EntitySummary[]): Promise<Difference[]> {
    const rows = await Promise.all(page.flatMap(({ id, details }) => (details?.fields ? this.#table.load(id) : [])));
    return rows.flatMap((loaded) => {
      if (!loaded?.details?.fields) return [];
      const { row, hasFields } = computedRowOf(this.#settings, this.#rows.map, loaded);
      const differing = Object.entries(loaded.details.fields).filter(
        ([name, value]) => hasFields && hasField(row, name) && row.details?.fields?.[name] !== value,
      );
      return { id: loaded.id, version: loaded.details.version, names: differing.map(([name]) => name) };
    });
  }

  #errorOf(field: string, rowId: string): SynodError {
    const { name, version } = this.#settings;
    return new SynodError(
      'ENTITY_QUERY_INCOMPLETE',
      `No query can use the field ${JSON.stringify(field)}, because the option fields now gives another value than ${entityLabel(name, idOfRow(rowId))} has stored. Pass version: ${version + 1} with migrate: { ${version}: {} }, or call migrateAll(). A field must depend only on the entity.`,
    );
  }
}
