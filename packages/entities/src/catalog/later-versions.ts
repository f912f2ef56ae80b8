import { OwnerDirectory } from '../client/directory.ts';
import type { RowFilter, RowGroup } from '../contract/store.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { ReadableRange } from '../requests/requests.ts';
import { pathsAddedAfter } from '../row/readable.ts';
import { stateIfReadable } from '../row/state.ts';
import { readableOf } from '../row/stored-snapshot.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { pauseAfter } from '../shared/pace.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import type { KindRows } from './kind-rows.ts';
import { searchRows } from './rows.ts';
import { runningVersionOf } from './stranded.ts';

/** How often a client that serves lists reads the ownership table, in milliseconds. */
const REFRESH_MS = 1_000;

/** How long a count holds that has found rows of a later version, in milliseconds. */
const RECOUNT_MS = 60_000;

/** The pause after a search that has found no row of a version. It may have read all rows. */
const PACE = { factor: 100, minMs: 1_000 };

/** Finds out whether a later version may have stored rows under states or fields that a query does not know. */
export class LaterVersions {
  readonly #settings: EntitySettings;
  readonly #ownership: Ownership;
  readonly #table: BatchedTable;
  readonly #rows: KindRows;
  /** For each later version of which a row was found, the versions that can read its rows. */
  readonly #readers = new Map<number, ReadableRange>();
  #refreshAt = -Infinity;
  #searchAt = -Infinity;
  /** The last count after a rollback. `tokens` changes whenever a shard moves. */
  #counted: { readonly tokens: number; readonly at: number; readonly newest: number } | undefined;

  constructor(settings: EntitySettings, ownership: Ownership, table: BatchedTable, rows: KindRows) {
    this.#settings = settings;
    this.#ownership = ownership;
    this.#table = table;
    this.#rows = rows;
  }

  /** Whether a query may miss such rows. */
  async mayHide({ state, where = {} }: RowFilter, isForPage: boolean): Promise<boolean> {
    if (state === undefined && Object.keys(where).length === 0) return false;
    const { clock, version } = this.#settings;
    if (isForPage && this.#ownership instanceof OwnerDirectory && clock.now() >= this.#refreshAt) {
      await this.#ownership.refresh();
      this.#refreshAt = clock.now() + REFRESH_MS;
    }
    const running = runningVersionOf(this.#ownership.table$.value, version);
    if (running > version && !(await this.#isUnreadable(running))) return false;
    // A version that runs hides nothing until it has stored a row.
    const newest =
      this.#readers.has(running) && running > version ? running : await this.#newestStored(running > version);
    return newest > version && this.#isUnreadable(newest);
  }

  /** Whether a later version has stored a row. The census then has its group. */
  async haveRows(): Promise<boolean> {
    const { version } = this.#settings;
    const running = runningVersionOf(this.#ownership.table$.value, version);
    const isCounted = ({ details }: RowGroup) => details?.version === running;
    if (running > version && (await this.#rows.census.groupsWith(isCounted)).length > 0) return true;
    return (await this.#newestStored(running > version)) > version;
  }

  async #isUnreadable(version: number): Promise<boolean> {
    return !pathsAddedAfter(this.#settings, await this.#readersOf(version));
  }

  /** The highest version that has stored a row, and at least this instance's own. */
  async #newestStored(isRunning: boolean): Promise<number> {
    const { clock, version } = this.#settings;
    const { shards } = this.#ownership.table$.value;
    if (!shards.some((shard) => shard.version > version)) return version;
    const tokens = shards.reduce((sum, { token }) => sum + token, 0);
    const last = this.#counted;
    if (!isRunning && last?.tokens === tokens && (last.newest === version || clock.now() < last.at + RECOUNT_MS))
      return last.newest;
    const groups = await this.#rows.census.take();
    const newest = groups.reduce((highest, { details }) => Math.max(highest, details?.version ?? 0), version);
    this.#counted = isRunning ? undefined : { tokens, at: clock.now(), newest };
    // The pause must not hide a row that the count has found.
    if (isRunning && newest > version) this.#searchAt = -Infinity;
    return newest;
  }

  /** Any row of a version tells who can read it. Until one is found, only that version can. */
  async #readersOf(version: number): Promise<ReadableRange> {
    const { clock } = this.#settings;
    const began = clock.now();
    if (!this.#readers.has(version) && began >= this.#searchAt) {
      // The query itself reports a failure of the store.
      const [row] = await searchRows(this.#rows.stored, { version, limit: 1 }).catch(() => []);
      const state = row && stateIfReadable(await this.#table.load(row.id));
      const range = state && readableOf(state);
      if (range) this.#readers.set(range[0], range);
      else this.#searchAt = clock.now() + pauseAfter(clock.now() - began, PACE);
    }
    return this.#readers.get(version) ?? [version, version];
  }
}
