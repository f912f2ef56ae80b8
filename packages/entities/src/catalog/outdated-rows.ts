import type { RowFilter, RowGroup } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { type ComputedRow, computedRowsOf } from './computed-rows.ts';
import type { KindRows } from './kind-rows.ts';
import { LOAD_PAGE, searchPages } from './rows.ts';
import { areSame, type Columns } from './state-map.ts';

/** A further pass begins this many ms before the last one, because clocks differ, and a write takes time. */
const OVERLAP_MS = 30_000;

/**
 * The search for outdated rows is slow, so a served list reuses its result. After a search of one second, the result
 * counts for 20 seconds. It never counts for more than a minute.
 */
const REST_FACTOR = 20;
const MAX_REST_MS = 60_000;

export const endOfRest = (began: number, ended: number): number =>
  ended + Math.min(MAX_REST_MS, REST_FACTOR * (ended - began));

/** A row whose stored fields `names` are not those that this version computes, or that `hasMoved` to other states. */
interface Outdated {
  readonly names: readonly string[];
  readonly hasMoved: boolean;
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
 * Knows which of some rows of other versions have outdated columns. The first pass computes the columns of them all.
 * Further passes read only what hosts of these versions may have stored since.
 */
export class OutdatedRows {
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #rows: KindRows;
  readonly #covers: (row: Columns) => boolean;
  /** By row id. */
  readonly #outdated = new Map<string, Outdated>();
  #latest: Pass | undefined;
  #running: Promise<void> | undefined;

  constructor(settings: EntitySettings, table: BatchedTable, rows: KindRows, covers: (row: Columns) => boolean) {
    this.#settings = settings;
    this.#table = table;
    this.#rows = rows;
    this.#covers = covers;
  }

  /** Computes the rows whose stored states or fields `names` may mislead a query with these filters. */
  async *find(
    filters: readonly RowFilter[],
    names: readonly string[],
    isForPage: boolean,
  ): AsyncGenerator<ComputedRow[], void> {
    await this.#update(await this.#rows.census.groupsWith(this.#covers), isForPage);
    const isIn = ({ states, isDone }: Outdated, { state, status }: RowFilter) =>
      (state === undefined || states.includes(state)) && (status === undefined || isDone === (status === 'done'));
    const matters = (row: Outdated) =>
      row.hasMoved || (names.some((name) => row.names.includes(name)) && filters.some((each) => isIn(row, each)));
    const found: { id: string }[] = [];
    for (const [id, row] of this.#outdated) if (matters(row)) found.push({ id });
    for (let start = 0; start < found.length; start += LOAD_PAGE) {
      const page = found.slice(start, start + LOAD_PAGE);
      const others = (await this.#compute(page)).filter(({ row }) => this.#isOther(row));
      const remaining = new Set(others.map(({ row }) => row.id));
      for (const { id } of page) if (!remaining.has(id)) this.#outdated.delete(id);
      yield others;
    }
  }

  async #update(groups: readonly RowGroup[], isForPage: boolean): Promise<void> {
    if (groups.length === 0) {
      this.#latest = undefined;
      return this.#outdated.clear();
    }
    if (this.#holds(groups, isForPage)) return;
    // A pass that began before this call may have missed a write.
    await this.#running;
    if (this.#holds(groups, isForPage)) return;
    this.#running ??= this.#pass(versionsOf(groups)).finally(() => {
      this.#running = undefined;
    });
    await this.#running;
  }

  #holds(groups: readonly RowGroup[], isForPage: boolean): boolean {
    const { census, shapes } = this.#rows;
    const { clock, version } = this.#settings;
    if (!this.#latest) return false;
    const { versions, seal, began, restsUntil } = this.#latest;
    if (versionsOf(groups).some((each) => !versions.includes(each))) return false;
    if (seal !== undefined && seal === census.seal) return true;
    if (!isForPage) return false;
    return clock.now() < restsUntil || !shapes.mayHaveChanged(began, (shape) => shape.version !== version);
  }

  async #pass(versions: readonly number[]): Promise<void> {
    const { clock, internals } = this.#settings;
    const { census, stored } = this.#rows;
    const last = this.#latest;
    const start = { versions, seal: census.seal, began: clock.now(), wallTime: this.#settings.wallTime() };
    for (const version of versions) {
      const recent = last?.versions.includes(version) && { updatedAfter: last.wallTime - OVERLAP_MS };
      for await (const page of searchPages(stored, { version, ...recent })) {
        for (const computed of await this.#compute(page.filter(this.#covers))) this.#note(computed);
        if (page.length === LOAD_PAGE) await new Promise<void>(internals.host.later);
      }
    }
    this.#latest = { ...start, restsUntil: endOfRest(start.began, clock.now()) };
  }

  #note({ row, stored, hasUnknownStates = false }: ComputedRow): void {
    const names = Object.entries(stored.details?.fields ?? {})
      .filter(([name, value]) => row.details?.fields?.[name] !== value)
      .map(([name]) => name);
    const isDone = row.status === 'done';
    const hasMoved = hasUnknownStates || isDone !== (stored.status === 'done') || !areSame(row.states, stored.states);
    if ((names.length === 0 && !hasMoved) || !this.#isOther(row)) this.#outdated.delete(row.id);
    else this.#outdated.set(row.id, { names, hasMoved, states: row.states, isDone });
  }

  #isOther({ details }: Columns): boolean {
    return details?.version !== this.#settings.version;
  }

  #compute(page: readonly { readonly id: string }[]): Promise<ComputedRow[]> {
    return computedRowsOf(this.#settings, this.#rows.map, this.#table, page);
  }
}

const versionsOf = (groups: readonly RowGroup[]): number[] => [
  ...new Set(groups.flatMap(({ details }) => details?.version ?? [])),
];
