import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { needsDetails } from '../contract/filter.ts';
import type { EntitySummary, RowFilter, RowGroup } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { onePerState, predicateOfAny } from './any-of.ts';
import { type ComputedRow, computedRowsOf } from './computed-rows.ts';
import { EarlierFields } from './earlier-fields.ts';
import { FieldSample } from './field-sample.ts';
import type { KindRows } from './kind-rows.ts';
import { LaterVersions } from './later-versions.ts';
import { checkFieldsExist, hasField, isMissingField, LOAD_PAGE, SAMPLE_ROWS, searchPages, totalOf } from './rows.ts';
import { runningVersionOf } from './stranded.ts';
import { tokenSumOf } from './stranded-record.ts';

// A gap is a row whose stored columns cannot decide a query: it lacks a field, or they are outdated under this version.
// A query loads these rows, and computes their columns. If that is impossible, it fails.

/** A look for rows that lack a column may read the whole table. If it finds none, that holds for this many ms. */
const RECHECK_MS = 60_000;

/** A served list computes at most this many rows, since each request of each user would do so. */
const MAX_COMPUTED = 1_000;

export interface GapQuery {
  readonly filters: readonly RowFilter[];
  /** The field of its order, and whether a row that passes a filter lacks it. */
  readonly orderField?: string | undefined;
  readonly hasMisplaced?: boolean | undefined;
  readonly use: 'list' | 'count' | 'page';
  /** Says that the result leaves some entities to their stored columns. */
  markIncomplete(): void;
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
  passes(row: EntitySummary): boolean;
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

const incompleteError = (text: string, cause?: unknown) =>
  new SynodError('ENTITY_QUERY_INCOMPLETE', text, cause === undefined ? {} : { cause });

export class QueryGaps {
  readonly sample: FieldSample;
  readonly #settings: EntitySettings;
  readonly #table: BatchedTable;
  readonly #ownership: Ownership;
  readonly #rows: KindRows;
  readonly #earlier: EarlierFields;
  readonly #later: LaterVersions;
  readonly #looks = new Map<string, CleanLook>();
  /** The fields that some entity is known to have, and that are thus not misspelt. */
  readonly #proven = new Set<string>();

  constructor(settings: EntitySettings, table: BatchedTable, ownership: Ownership, rows: KindRows) {
    this.#settings = settings;
    this.#table = table;
    this.#ownership = ownership;
    this.#rows = rows;
    this.#earlier = new EarlierFields(settings, table, rows);
    this.#later = new LaterVersions(settings, ownership, table, rows);
    this.sample = new FieldSample(settings, table, rows);
  }

  /** @throws SynodError `ENTITY_QUERY_INCOMPLETE`, `ENTITY_TOO_NEW`, `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`. */
  async find(query: GapQuery): Promise<Gaps> {
    const { filters, orderField, hasMisplaced, use } = query;
    const conditions = Object.keys(filters[0]?.where ?? {});
    const names = [...new Set(conditions.concat(orderField ?? []))];
    const search: Search = { ...query, names, ids: new Set(), matches: new Map(), passes: predicateOfAny(filters) };
    if (!filters[0]) return search;
    const withOrder = (filter: RowFilter): RowFilter =>
      orderField === undefined ? filter : { ...filter, where: { [orderField]: null, ...filter.where } };
    if (await this.#later.mayHide(withOrder(filters[0]), use === 'page')) this.#meetLaterVersion(search);
    await this.sample.check(names);
    if (names.length > 0) await this.#findOutdated(search);
    for (const filter of onePerState(filters)) {
      await this.#findUnmigrated(search, withOrder(filter));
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
  async prove(names: readonly string[], query: Pick<GapQuery, 'use' | 'markIncomplete'>): Promise<boolean> {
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
      if (query.use !== 'page' || !isMissingField(error)) throw error;
      this.#flag(query, error.message);
      return false;
    }
    for (const name of unseen) this.#proven.add(name);
    return true;
  }

  /** Any new version may have changed `fields`, so the stored fields of earlier ones need a check. */
  async #findOutdated(search: Search): Promise<void> {
    const groups = await this.#rows.census.earlier();
    if (!this.#settings.fields) {
      if (groups.length > 0) this.#flag(search, 'Some have the fields of an earlier version; pass the option fields.');
      return;
    }
    const isForPage = search.use === 'page';
    const updated = this.#earlier.update(groups, isForPage);
    if (isForPage && totalOf(groups) > MAX_COMPUTED && !this.#earlier.hasRead(groups)) {
      // The first pass may take longer than a request. If it fails, the next query begins it again.
      updated.catch(() => {});
      return this.#flag(search, 'The fields that an earlier version has stored are still being checked.');
    }
    await updated;
    for (const filter of onePerState(search.filters))
      for await (const computed of this.#earlier.outdated(filter, search.names)) this.#decide(search, computed);
  }

  async #findUnmigrated(search: Search, filter: RowFilter): Promise<void> {
    const { census, map, stored } = this.#rows;
    const { groups, has } = await census.doubtful(filter, search.use === 'count');
    const isLater = ({ details }: RowGroup) => (details?.version ?? 0) > this.#settings.version;
    const isUnfit = (group: Parameters<typeof has>[0]) => map.fateOf(group).doubt === 'unfit';
    if (groups.some(isLater)) this.#meetLaterVersion(search);
    if (groups.some(isUnfit)) this.#meetUnfit(search);
    const open = groups.filter((group) => !isLater(group) && !isUnfit(group));
    const count = totalOf(open);
    // A large app would otherwise have no lists until `migrateAll` has ended.
    if (count > MAX_COMPUTED)
      return this.#flag(search, `It has judged ${count} of them without their migration; call migrateAll().`);
    for (const version of new Set(open.map(({ details }) => details?.version)))
      for await (const page of searchPages(stored, version === undefined ? { lacks: [] } : { version }))
        await this.#judge(
          search,
          page.filter((row) => has(row) && !isUnfit(row)),
        );
  }

  async #findLacking(search: Search, { state, status }: RowFilter, names: readonly string[]): Promise<void> {
    const { rows } = this.#rows;
    const key = JSON.stringify([state, status, names]);
    const began = this.#settings.clock.now();
    const seal = this.#seal;
    this.#looks.delete(key);
    let isFirst = true;
    for await (const page of searchPages(rows, { state, status, lacks: names })) {
      if (isFirst && page.length === 0) {
        // Without a row, nothing shows which fields the hosts store.
        if ((await rows.list({ state, status, limit: 1 })).length > 0)
          this.#looks.set(key, { names, began, at: this.#settings.clock.now(), seal });
        return;
      }
      if (isFirst && !this.#table.keepsDetails) await checkFieldsExist(rows, [], 'condition');
      const computed = await this.#judge(search, page);
      const hasGains = computed.some(({ row }) => names.every((name) => hasField(row, name)));
      if (isFirst && !hasGains) {
        if (!(await this.prove(names, search))) return;
        // `fields` returns these names only for some entities, so `migrateAll` would never end a failure.
        if (search.use === 'page' && computed.length === LOAD_PAGE)
          return this.#flag(search, 'Let the option fields return the same names for every entity.');
      }
      isFirst = false;
    }
  }

  /** Another host may run code with fewer fields, so only the sole host and a served list rely on an earlier look. */
  #isClean({ use }: Search, { state, status }: RowFilter, names: readonly string[]): boolean {
    for (const [key, look] of this.#looks) if (!this.#holds(look)) this.#looks.delete(key);
    const look = this.#looks.get(JSON.stringify([state, status, names]));
    return !!look && (use === 'page' || names.length === 0 || (look.seal !== undefined && look.seal === this.#seal));
  }

  #holds({ names, began, at }: CleanLook): boolean {
    if (this.#settings.clock.now() - at < RECHECK_MS) return true;
    return !this.#rows.shapes.mayHaveChanged(
      began,
      ({ version, fields }) => version === undefined || names.some((name) => !fields.includes(name)),
    );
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
    this.#decide(search, computed);
    return computed;
  }

  #decide(search: Search, computed: readonly ComputedRow[]): void {
    const { ids, matches, use } = search;
    const fresh = computed.filter(({ row }) => !ids.has(row.id));
    if (use === 'page' && ids.size + fresh.length > MAX_COMPUTED)
      throw incompleteError(
        `A served list cannot be read, because over ${MAX_COMPUTED} of the entities "${this.#settings.name}" have missing or outdated fields; call migrateAll().`,
      );
    for (const each of fresh) {
      const { row, obstacle } = each;
      if (obstacle === 'later') {
        this.#meetLaterVersion(search);
        continue;
      }
      this.#checkDecides(search, each);
      if (obstacle === 'unfit') this.#meetUnfit(search);
      ids.add(row.id);
      if (search.passes(row)) matches.set(row.id, row);
    }
  }

  /** @throws SynodError `ENTITY_QUERY_INCOMPLETE` if a row lacks what the query needs, even after its computation. */
  #checkDecides({ filters, names }: Search, { row, hasFields, obstacle, error }: ComputedRow): void {
    const [filter = {}] = filters;
    const lacking = hasFields ? undefined : names.find((name) => !hasField(row, name));
    const lacksDetails = needsTimes(filter)
      ? row.details?.updatedAt === undefined
      : needsDetails(filter) && !row.details;
    if (lacking === undefined && !lacksDetails) return;
    const what = lacking === undefined ? 'its times and version' : `the field ${JSON.stringify(lacking)}`;
    const advice = {
      threw: `, and the option fields fails for it (${describeError(error)}); correct that function`,
      unfit: ', and does not fit the machine; add a migration, or delete it',
      unreadable: ', and cannot be read; repair or delete it',
      later: '; query on a later version',
      none: '; call migrateAll() on an instance with the options of the hosts',
    }[obstacle ?? 'none'];
    const label = entityLabel(this.#settings.name, idOfRow(row.id));
    throw incompleteError(
      `A query cannot judge the entity ${label}, which was stored without ${what}${advice}.`,
      error,
    );
  }

  /** While a later version runs, that one can answer. After a rollback, its entities are stranded. */
  #meetLaterVersion(search: Search): void {
    const { name, version } = this.#settings;
    const running = runningVersionOf(this.#ownership.table$.value, version);
    if (running > version && search.use !== 'page')
      throw new SynodError(
        'ENTITY_TOO_NEW',
        `Version ${version} cannot select the entities "${name}" by state or field, because version ${running} may have changed these; query on that version.`,
      );
    this.#flag(search, `A later version than ${version} may have changed their states or fields; query on that one.`);
  }

  #meetUnfit(search: Search): void {
    this.#flag(search, 'Some do not fit the machine, and count with their stored states and fields; add a migration.');
  }

  #flag({ markIncomplete }: Pick<GapQuery, 'markIncomplete'>, why: string): void {
    const { name, warn } = this.#settings;
    warn('ENTITY_QUERY_INCOMPLETE', `A query of the entities "${name}" may be incomplete. ${why}`);
    markIncomplete();
  }
}
