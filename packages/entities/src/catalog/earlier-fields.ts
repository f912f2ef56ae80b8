import type { EntitySummary, RowFilter, RowGroup } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { type ComputedRow, computedRowsOf } from './computed-rows.ts';
import type { KindRows } from './kind-rows.ts';
import { LOAD_PAGE, searchPages } from './rows.ts';

/** A further pass begins this many ms before the last one, because clocks differ, and a write takes time. */
const OVERLAP_MS = 30_000;

/** A served list relies on a pass for this multiple of its duration, but for no longer than the limit in ms. */
const REST_FACTOR = 20;
const MAX_REST_MS = 60_000;

/** A row whose stored fields `names` are not those that this version computes. */
interface Outdated {
  readonly names: readonly string[];
  readonly states: readonly string[];
  readonly isDone: boolean;
}

interface Pass {
  readonly versions: readonly number[];
  /** The census' `seal` at its start. */
  readonly seal: number | undefined;
  readonly began: number;
  readonly wallTime: number;
  readonly restsUntil: number;
}

/**
 * Knows which rows of earlier versions have outdated fields. The first pass computes the fields of them all. Further
 * passes read only what hosts of these versions may have stored since.
 */
export class EarlierFields {
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #rows: KindRows;
  /** By row id. */
  readonly #outdated = new Map<string, Outdated>();
  #latest: Pass | undefined;
  #running: Promise<void> | undefined;

  constructor(settings: EntitySettings, table: BatchedTable, rows: KindRows) {
    this.#settings = settings;
    this.#table = table;
    this.#rows = rows;
  }

  /** Whether each version of these groups has had its first pass. */
  hasRead(groups: readonly RowGroup[]): boolean {
    return versionsOf(groups).every((version) => this.#latest?.versions.includes(version));
  }

  /** Brings `outdated` up to date. `groups` are those of all rows of earlier versions. */
  async update(groups: readonly RowGroup[], isForPage: boolean): Promise<void> {
    if (groups.length === 0) return this.#outdated.clear();
    if (this.#holds(groups, isForPage)) return;
    // A pass that began before this call may have missed a write.
    await this.#running;
    if (this.#holds(groups, isForPage)) return;
    this.#running ??= this.#pass(versionsOf(groups)).finally(() => {
      this.#running = undefined;
    });
    await this.#running;
  }

  /** Computes the rows in the filter's state and status that have outdated values in any of these fields. */
  async *outdated({ state, status }: RowFilter, names: readonly string[]): AsyncGenerator<ComputedRow[], void> {
    const matters = (row: Outdated) =>
      names.some((name) => row.names.includes(name)) &&
      (state === undefined || row.states.includes(state)) &&
      (status === undefined || row.isDone === (status === 'done'));
    const found: { id: string }[] = [];
    for (const [id, row] of this.#outdated) if (matters(row)) found.push({ id });
    for (let start = 0; start < found.length; start += LOAD_PAGE) {
      const page = found.slice(start, start + LOAD_PAGE);
      const earlier = (await this.#compute(page)).filter(({ row }) => this.#isEarlier(row));
      const remaining = new Set(earlier.map(({ row }) => row.id));
      for (const { id } of page) if (!remaining.has(id)) this.#outdated.delete(id);
      yield earlier;
    }
  }

  #holds(groups: readonly RowGroup[], isForPage: boolean): boolean {
    const { census, shapes } = this.#rows;
    const { clock, version } = this.#settings;
    if (!this.#latest || !this.hasRead(groups)) return false;
    const { seal, began, restsUntil } = this.#latest;
    if (seal !== undefined && seal === census.seal) return true;
    if (!isForPage) return false;
    return clock.now() < restsUntil || !shapes.mayHaveChanged(began, (shape) => (shape.version ?? 0) < version);
  }

  async #pass(versions: readonly number[]): Promise<void> {
    const { clock, internals } = this.#settings;
    const { census, map, stored } = this.#rows;
    const last = this.#latest;
    const start = { versions, seal: census.seal, began: clock.now(), wallTime: this.#settings.wallTime() };
    for (const version of versions) {
      const recent = last?.versions.includes(version) && { updatedAfter: last.wallTime - OVERLAP_MS };
      for await (const page of searchPages(stored, { version, ...recent })) {
        // The census reports the rows whose states do not fit.
        const fitting = page.filter((row) => map.fateOf(row).doubt !== 'unfit');
        for (const computed of await this.#compute(fitting)) this.#note(computed);
        if (page.length === LOAD_PAGE) await new Promise<void>(internals.host.later);
      }
    }
    const now = clock.now();
    this.#latest = { ...start, restsUntil: now + Math.min(MAX_REST_MS, REST_FACTOR * (now - start.began)) };
  }

  #note({ row, storedFields, hasFields }: ComputedRow): void {
    const names = Object.entries(storedFields ?? {})
      .filter(([name, value]) => !hasFields || row.details?.fields?.[name] !== value)
      .map(([name]) => name);
    if (names.length === 0 || !this.#isEarlier(row)) this.#outdated.delete(row.id);
    else this.#outdated.set(row.id, { names, states: row.states, isDone: row.status === 'done' });
  }

  #isEarlier({ details }: EntitySummary): boolean {
    return (details?.version ?? 0) < this.#settings.version;
  }

  #compute(page: readonly { readonly id: string }[]): Promise<ComputedRow[]> {
    return computedRowsOf(this.#settings, this.#rows.map, this.#table, page);
  }
}

const versionsOf = (groups: readonly RowGroup[]): number[] => [
  ...new Set(groups.flatMap(({ details }) => details?.version ?? [])),
];
