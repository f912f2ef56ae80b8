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
import { type ComputedRow, computedRowOf } from './computed-rows.ts';
import { FieldSample } from './field-sample.ts';
import type { KindRows } from './kind-rows.ts';
import { LaterVersions } from './later-versions.ts';
import { checkFieldsExist, hasField, isMissingField, LOAD_PAGE, SAMPLE_ROWS, searchPages, totalOf } from './rows.ts';
import { runningVersionOf } from './stranded.ts';
import { tokenSumOf } from './stranded-record.ts';

// A gap is a row whose stored columns cannot decide a query: it lacks a field, or its migration may change them.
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
  readonly #later: LaterVersions;
  readonly #looks = new Map<string, CleanLook>();
  /** The fields that some entity is known to have, and that are thus not misspelt. */
  readonly #proven = new Set<string>();

  constructor(settings: EntitySettings, table: BatchedTable, ownership: Ownership, rows: KindRows) {
    this.#settings = settings;
    this.#table = table;
    this.#ownership = ownership;
    this.#rows = rows;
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
    const haveChanged = await this.sample.check(names);
    for (const filter of onePerState(filters)) {
      await this.#findUnmigrated(search, withOrder(filter), haveChanged);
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

  async #findUnmigrated(search: Search, filter: RowFilter, haveChanged: boolean): Promise<void> {
    const { census, map, stored } = this.#rows;
    const { groups, has } = await census.doubtful(filter, search.use === 'count', haveChanged);
    const isLater = ({ details }: RowGroup) => (details?.version ?? 0) > this.#settings.version;
    const isUnfit = (group: Parameters<typeof has>[0]) => map.fateOf(group).doubt === 'unfit';
    if (groups.some(isLater)) this.#meetLaterVersion(search);
    if (groups.some(isUnfit)) this.#meetUnfit(search);
    const open = groups.filter((group) => !isLater(group) && !isUnfit(group));
    const count = totalOf(open);
    // Most migrations leave the fields alone. A large app would otherwise have no lists until `migrateAll` has ended.
    if (count > MAX_COMPUTED && !haveChanged)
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

  async #computed(page: readonly EntitySummary[]): Promise<ComputedRow[]> {
    const rows = await Promise.all(page.map(({ id }) => this.#table.load(id)));
    return rows.flatMap((row) => (row?.status ? computedRowOf(this.#settings, this.#rows.map, row) : []));
  }

  async #judge(search: Search, page: readonly EntitySummary[]): Promise<ComputedRow[]> {
    const { ids, matches, use } = search;
    const fresh = page.filter(({ id }) => !ids.has(id));
    if (use === 'page' && ids.size + fresh.length > MAX_COMPUTED)
      throw incompleteError(
        `A served list cannot be read, because over ${MAX_COMPUTED} of the entities "${this.#settings.name}" have missing or outdated fields; call migrateAll().`,
      );
    const computed = await this.#computed(fresh);
    for (const each of computed) {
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
    return computed;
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
