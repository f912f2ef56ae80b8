import type { ChangedShapes } from '../changes/shapes.ts';
import { needsDetails } from '../contract/filter.ts';
import type { RowFilter } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { VersionCensus } from './census.ts';
import type { KindRows } from './kind-rows.ts';
import { countUnknownRows, type QueriedTable } from './rows.ts';

/**
 * A look for rows that lack a column reads the whole table, so its result is kept for this many milliseconds.
 * An entity that loses a field meanwhile is left out of queries without a warning.
 */
const RECHECK_MS = 60_000;

const fieldsOf = ({ where = {} }: RowFilter): string[] => Object.keys(where).map((field) => JSON.stringify(field));

const keyOf = (filter: RowFilter): string => JSON.stringify([filter.state, filter.status, fieldsOf(filter)]);

/** One count of the rows that lack any of `names`, with the times of its start and its end. */
interface Check {
  readonly names: readonly string[];
  readonly began: number;
  readonly at: number;
  readonly unknown: number;
}

/** Finds and logs the rows that a query cannot judge. */
export class QueryGaps {
  readonly #settings: EntitySettings;
  readonly #rows: QueriedTable;
  readonly #census: VersionCensus;
  readonly #shapes: ChangedShapes;
  readonly #checks = new Map<string, Check>();

  constructor(settings: EntitySettings, { rows, census, shapes }: KindRows) {
    this.#settings = settings;
    this.#rows = rows;
    this.#census = census;
    this.#shapes = shapes;
  }

  /** Call it after many rows have been migrated. */
  forget(): void {
    this.#checks.clear();
    this.#census.forget();
  }

  /** Whether the last look has found rows that lack a column for `filter`. */
  hadUnknown(filter: RowFilter): boolean {
    return needsDetails(filter) && !!this.#checks.get(keyOf(filter))?.unknown;
  }

  /** Counts the rows that lack a column for `filter`. With `isExact`, it counts them again unless there were none. */
  async countUnknown(filter: RowFilter, isExact: boolean): Promise<number> {
    if (!needsDetails(filter)) return 0;
    const { clock, name, warn } = this.#settings;
    const { state, status } = filter;
    const key = keyOf(filter);
    const fields = fieldsOf(filter);
    // The last result for this filter stays until the next one is known.
    for (const [other, check] of this.#checks) if (other !== key && !this.#holds(check)) this.#checks.delete(other);
    const known = this.#checks.get(key);
    if (known && this.#holds(known) && !(isExact && known.unknown > 0)) return known.unknown;
    if ((await this.#rows.list({ state, status, limit: 1 })).length === 0) {
      this.#checks.delete(key);
      return 0;
    }
    const began = clock.now();
    const unknown = await countUnknownRows(this.#rows, filter);
    this.#checks.set(key, { names: Object.keys(filter.where ?? {}), began, at: clock.now(), unknown });
    const lacking = fields.length > 0 ? `the field ${fields.join(' or ')}` : 'times and a version';
    if (unknown > 0)
      warn(
        'ENTITY_QUERY_INCOMPLETE',
        `A query has left out ${unknown} of the entities "${name}", which were stored without ${lacking}; call migrateAll().`,
      );
    return unknown;
  }

  #holds({ names, began, at }: Check): boolean {
    if (this.#settings.clock.now() - at < RECHECK_MS) return true;
    return !this.#shapes.mayHaveChanged(
      began,
      ({ version, fields }) => version === undefined || names.some((name) => !fields.includes(name)),
    );
  }

  /** Whether the result for `filter` depends on a migration that has not been stored. */
  async hasUnmigrated(filter: RowFilter, isCount: boolean): Promise<boolean> {
    const doubts = await this.#census.doubtsOf(filter, isCount);
    if (doubts > 0)
      this.#settings.warn(
        'ENTITY_QUERY_INCOMPLETE',
        `A query may misjudge ${doubts} of the entities "${this.#settings.name}", whose states or fields are known only after their migration; call migrateAll(), on a version that can run them.`,
      );
    return doubts > 0;
  }
}
