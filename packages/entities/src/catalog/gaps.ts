import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { RowShape } from '../changes/shapes.ts';
import { needsDetails, predicateOf } from '../contract/filter.ts';
import type { EntitySummary, RowFilter } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { onePerState } from './any-of.ts';
import { type ComputedRow, computedRowsOf } from './computed-rows.ts';
import { FieldSample } from './field-sample.ts';
import type { KindRows } from './kind-rows.ts';
import { LaterVersions } from './later-versions.ts';
import { endOfRest, OutdatedRows } from './outdated-rows.ts';
import { correctedRow, type Rollback } from './rollback.ts';
import { checkFieldsExist, hasField, isMissingField, SAMPLE_ROWS, searchPages } from './rows.ts';
import type { Columns } from './state-map.ts';
import { runningVersionOf } from './stranded.ts';
import { tokenSumOf } from './stranded-record.ts';

// A gap is a row whose stored columns cannot decide a query: it lacks a field, or they are outdated under this version.
// A query loads these rows, and computes their columns. If that is impossible, it fails.

/** A look for rows that lack a column may read the whole table. If it finds none, it is kept for this many ms. */
const RECHECK_MS = 60_000;

/** A served list computes at most this many rows, since each request of each user would do so. */
const MAX_COMPUTED = 1_000;

export interface GapQuery {
  readonly rollback?: Rollback | undefined;
  readonly filters: readonly RowFilter[];
  /** The field of its order, and whether a row that passes a filter lacks it. */
  readonly orderField?: string | undefined;
  readonly hasMisplaced?: boolean | undefined;
  readonly use: 'list' | 'count' | 'page';
}

/** The gaps of one query. */
export interface Gaps {
  readonly ids: Set<string>;
  /** The computed columns of those that pass a filter. */
  readonly matches: Map<string, EntitySummary>;
}

/** A query at work. `names` are the fields that it uses. */
interface Search extends GapQuery, Gaps {
  readonly names: readonly string[];
}

/** A look that has found no row without its fields. `seal` is set if this instance was the only host. */
interface CleanLook {
  readonly names: readonly string[];
  readonly began: number;
  readonly at: number;
  readonly seal: number | undefined;
}

const needsTimes = ({ updatedBefore, updatedAfter, enteredBefore }: RowFilter): boolean =>
  (updatedBefore ?? updatedAfter ?? enteredBefore) !== undefined;

const lacksAnyOf =
  (names: readonly string[]) =>
  ({ version, fields }: RowShape): boolean =>
    version === undefined || names.some((name) => !fields.includes(name));

const incompleteError = (text: string, cause?: unknown) =>
  new SynodError('ENTITY_QUERY_INCOMPLETE', text, cause === undefined ? {} : { cause });

export class QueryGaps {
  readonly sample: FieldSample;
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #ownership: Ownership;
  readonly #rows: KindRows;
  /** The rows of earlier versions, those of them whose states are in doubt, and the rows of later versions. */
  readonly #outdated: Readonly<Record<'earlier' | 'doubtful' | 'later', OutdatedRows>>;
  readonly #later: LaterVersions;
  readonly #looks = new Map<string, CleanLook>();
  /** The fields that some entity is known to have, and that are thus not misspelt. */
  readonly #proven = new Set<string>();
  readonly #isEarlier = ({ details }: Columns): boolean => !!details && details.version < this.#settings.version;

  constructor(settings: EntitySettings, table: BatchedTable, ownership: Ownership, rows: KindRows) {
    this.#settings = settings;
    this.#table = table;
    this.#ownership = ownership;
    this.#rows = rows;
    const among = (covers: (row: Columns) => boolean) => new OutdatedRows(settings, table, rows, covers);
    this.#outdated = {
      earlier: among(this.#isEarlier),
      doubtful: among((row) => this.#isEarlier(row) && rows.map.fateOf(row).doubt !== undefined),
      later: among(({ details }) => (details?.version ?? 0) > settings.version),
    };
    this.#later = new LaterVersions(settings, ownership, table, rows);
    this.sample = new FieldSample(settings, table, rows);
  }

  /** @throws SynodError `ENTITY_QUERY_INCOMPLETE`, `ENTITY_TOO_NEW`, `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`. */
  async find(query: GapQuery): Promise<Gaps> {
    const { filters, orderField, hasMisplaced, use } = query;
    const conditions = Object.keys(filters[0]?.where ?? {});
    const names = [...new Set(conditions.concat(orderField ?? []))];
    const search: Search = { ...query, names, ids: new Set(), matches: new Map() };
    if (!filters[0]) return search;
    const withOrder = (filter: RowFilter): RowFilter =>
      orderField === undefined ? filter : { ...filter, where: { [orderField]: null, ...filter.where } };
    if (await this.#later.mayHide(withOrder(filters[0]), use === 'page')) await this.#findLater(search);
    else if (names.length > 0 && this.#settings.fields) await this.#checkLaterFields(search);
    await this.sample.check(names);
    await this.#findEarlier(search);
    for (const filter of onePerState(filters)) {
      await this.#findUnversioned(search, withOrder(filter));
      if (hasMisplaced) await this.#findLacking(search, filter, names);
      else if (needsDetails(filter) && !this.#isClean(search, filter, conditions))
        await this.#findLacking(search, filter, conditions);
    }
    return search;
  }

  /**
   * Checks the spelling of fields. Returns false if no entity tells, or if a served list is to go on without one.
   * @throws SynodError `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`.
   */
  async prove(names: readonly string[], use: GapQuery['use']): Promise<boolean> {
    const unproven = (rows: readonly EntitySummary[] = []) => {
      for (const name of names) if (rows.some((row) => hasField(row, name))) this.#proven.add(name);
      return names.filter((name) => !this.#proven.has(name));
    };
    if (unproven().length === 0) return true;
    const sample = await this.#rows.stored.list({ limit: SAMPLE_ROWS });
    if (sample.length === 0) return false;
    if (unproven(sample).length === 0) return true;
    const unseen = unproven((await this.#computed(sample)).map(({ row }) => row));
    try {
      if (unseen.length > 0) await checkFieldsExist(this.#rows.rows, unseen, 'order or condition');
    } catch (error) {
      if (use !== 'page' || !isMissingField(error)) throw error;
      this.#settings.warn(error.code, error.message);
      return false;
    }
    for (const name of unseen) this.#proven.add(name);
    return true;
  }

  /** While a later version runs, that one can answer. After a rollback, its entities are stranded. */
  async #findLater(search: Search): Promise<void> {
    this.#checkIsNewest();
    await this.#findIn(this.#outdated.later, search);
  }

  #checkIsNewest(): void {
    const { name, version } = this.#settings;
    const running = runningVersionOf(this.#ownership.table$.value, version);
    if (running > version)
      throw new SynodError(
        'ENTITY_TOO_NEW',
        `Version ${version} cannot select the entities "${name}" by state or field, because version ${running} may have changed these; query on that version.`,
      );
  }

  /** A later version whose entities this one can read may still have changed `fields`. */
  async #checkLaterFields(search: Search): Promise<void> {
    const { filters, names, use } = search;
    if (!(await this.#later.haveRows())) return;
    for await (const page of this.#outdated.later.find(filters, names, use === 'page')) {
      const changed = page.filter(({ row, stored }) =>
        names.some((name) => hasField(stored, name) && !hasField(row, name)),
      );
      if (changed.length > 0) this.#checkIsNewest();
      await this.#decide(search, changed);
    }
  }

  /** Any new version may have changed `fields`, so a query by a field needs a check of all earlier rows. */
  async #findEarlier(search: Search): Promise<void> {
    const { census } = this.#rows;
    if (search.names.length === 0) {
      for (const filter of onePerState(search.filters))
        if ((await census.doubtsOf(filter, search.use === 'count')) || (await this.#mayHaveEnded(filter)))
          return this.#findIn(this.#outdated.doubtful, search);
    } else if (this.#settings.fields) await this.#findIn(this.#outdated.earlier, search);
    else if ((await census.groupsWith(this.#isEarlier, true)).length > 0)
      throw incompleteError(
        `This instance cannot select the entities "${this.#settings.name}" by a field, because some have the fields of an earlier version; give it the option fields of the hosts, or call migrateAll().`,
      );
  }

  /** Whether the migration of some rows may end them, so that their stored status misleads a filter. */
  async #mayHaveEnded({ status }: RowFilter): Promise<boolean> {
    const { census, map } = this.#rows;
    if ((status !== 'active' && status !== 'done') || !map.mayChooseOrSettle) return false;
    return (await census.groupsWith((group) => group.status !== 'done' && !!map.fateOf(group).isAsStored)).length > 0;
  }

  /** Computes the rows of a page whose states only their restore can tell. A list without conditions has no gaps. */
  async withRestoredStates(page: readonly EntitySummary[], { ids }: Gaps): Promise<readonly EntitySummary[]> {
    const open = page.filter((row) => !ids.has(row.id) && this.#rows.map.fateOf(row).isAsStored);
    if (open.length === 0) return page;
    const computed = new Map((await this.#computed(open)).map(({ row }) => [row.id, row]));
    return page.map((row) => ({ ...row, ...computed.get(row.id) }));
  }

  async #findIn(rows: OutdatedRows, search: Search): Promise<void> {
    for await (const page of rows.find(search.filters, search.names, search.use === 'page'))
      await this.#decide(search, page);
  }

  /** Judges the rows of an early release, which do not tell their version. */
  async #findUnversioned(search: Search, filter: RowFilter): Promise<void> {
    const { census, stored } = this.#rows;
    const { groups, has } = await census.doubtful(filter, false);
    if (groups.every(({ details }) => details)) return;
    for await (const page of searchPages(stored, { lacks: [] })) await this.#judge(search, page.filter(has));
  }

  async #findLacking(search: Search, { state, status }: RowFilter, names: readonly string[]): Promise<void> {
    const { rows } = this.#rows;
    const key = JSON.stringify([state, status, names]);
    const began = this.#settings.clock.now();
    const seal = this.#seal;
    const wasClean = this.#looks.delete(key);
    let isFirst = true;
    for await (const page of searchPages(rows, { state, status, lacks: names })) {
      if (isFirst && page.length === 0) {
        // Without a row, nothing shows which fields the hosts store.
        if (wasClean || (await rows.list({ state, status, limit: 1 })).length > 0)
          this.#looks.set(key, { names, began, at: this.#settings.clock.now(), seal });
        return;
      }
      if (isFirst && !this.#table.keepsDetails) await checkFieldsExist(rows, [], 'condition');
      const computed = await this.#judge(search, page);
      const hasGains = computed.some(({ row }) => names.every((name) => hasField(row, name)));
      if (isFirst && !hasGains) await this.prove(names, search.use);
      isFirst = false;
    }
  }

  /**
   * Another host may run code with fewer fields, so only the sole host relies on an earlier look. A served list does
   * too, while the reports of changes confirm that look, or during its rest.
   */
  #isClean({ use }: Search, { state, status }: RowFilter, names: readonly string[]): boolean {
    if (names.some((name) => this.#settings.omittedFields.has(name))) return false;
    for (const [key, look] of this.#looks) if (!this.#holds(look)) this.#looks.delete(key);
    const look = this.#looks.get(JSON.stringify([state, status, names]));
    if (!look) return false;
    if (names.length === 0 || (look.seal !== undefined && look.seal === this.#seal)) return true;
    if (use !== 'page') return false;
    const { shapes } = this.#rows;
    return this.#settings.clock.now() < endOfRest(look.began, look.at)
      ? !shapes.haveChanged(look.began, lacksAnyOf(names))
      : !shapes.mayHaveChanged(look.began, lacksAnyOf(names));
  }

  #holds({ names, began, at }: CleanLook): boolean {
    if (this.#settings.clock.now() - at < RECHECK_MS) return true;
    return !this.#rows.shapes.mayHaveChanged(began, lacksAnyOf(names));
  }

  /** Changes whenever a shard moves. Undefined unless this instance is the only host. */
  get #seal(): number | undefined {
    const { members, shards } = withoutClients(this.#ownership.table$.value);
    return members.length === 1 && members[0]?.id === this.#settings.instance ? tokenSumOf({ shards }) : undefined;
  }

  #computed(page: readonly EntitySummary[]): Promise<ComputedRow[]> {
    return computedRowsOf(this.#settings, this.#rows.map, this.#table, page);
  }

  async #judge(search: Search, page: readonly EntitySummary[]): Promise<ComputedRow[]> {
    const computed = await this.#computed(page.filter(({ id }) => !search.ids.has(id)));
    await this.#decide(search, computed);
    return computed;
  }

  async #decide(search: Search, computed: readonly ComputedRow[]): Promise<void> {
    const { ids, matches, use, rollback } = search;
    const fresh = computed.filter(({ row }) => !ids.has(row.id));
    if (use === 'page' && ids.size + fresh.length > MAX_COMPUTED)
      throw incompleteError(
        `A served list cannot be read, because over ${MAX_COMPUTED} of the entities "${this.#settings.name}" have missing or outdated states or fields; call migrateAll(), and let the option fields return the same names for every entity.`,
      );
    for (const each of fresh) {
      const row = rollback ? await correctedRow(rollback, each.row) : each.row;
      const unknown = search.filters.map((filter) => this.#unknownFor(filter, search, { ...each, row }));
      // One filter that surely selects the row decides.
      const isSelected = search.filters.some((filter, at) => !unknown[at] && predicateOf(filter)(row));
      const what = unknown.find(Boolean);
      if (what !== undefined && !isSelected) throw this.#undecidedError(each, what);
      ids.add(row.id);
      if (isSelected) matches.set(row.id, row);
    }
  }

  /** Names what a filter needs and a computed row lacks, unless the filter's other conditions rule the row out. */
  #unknownFor(filter: RowFilter, { names }: Search, { row, hasFields, hasUnknownStates, collections }: ComputedRow) {
    if (needsTimes(filter) ? row.details?.updatedAt === undefined : needsDetails(filter) && !row.details)
      return 'its times and version';
    const { map } = this.#rows;
    const { state } = filter;
    const mayBeIn = (path: string) => !map.isForeign(path) && (row.status !== 'done' || map.mayBeFinal(path));
    const lacksState = !!hasUnknownStates && state !== undefined && !row.states.includes(state) && mayBeIn(state);
    const isAmong = (name: string) =>
      filter.where?.[name] !== undefined && collections?.get(name)?.includes(filter.where[name]);
    const lacking = names.filter((name) => (hasFields ? isAmong(name) : !hasField(row, name)));
    if (!lacksState && lacking.length === 0) return undefined;
    const where = Object.fromEntries(Object.entries(filter.where ?? {}).filter(([name]) => !lacking.includes(name)));
    if (!predicateOf({ ...filter, where, ...(lacksState && { state: undefined, enteredBefore: undefined }) })(row))
      return undefined;
    return lacksState ? 'its state' : `its field ${JSON.stringify(lacking[0])}`;
  }

  #undecidedError({ row, collections, obstacle, error }: ComputedRow, what: string): SynodError {
    const advice = {
      threw: `the option fields fails for it (${describeError(error)}); correct that function`,
      unfit: 'it does not fit the machine; add or correct a migration, or delete it',
      unreadable: 'it cannot be read; repair or delete it',
      later: 'a later version has stored it; deploy that version, or delete it',
      none: 'it was stored without that; call migrateAll() on an instance with the options of the hosts',
      several: 'the option fields gives several values for that; let it return one text, number, boolean, Date or null',
    }[obstacle ?? (collections?.size && what.startsWith('its field') ? 'several' : 'none')];
    const label = entityLabel(this.#settings.name, idOfRow(row.id));
    return incompleteError(`A query cannot judge the entity ${label} by ${what}, because ${advice}.`, error);
  }
}
