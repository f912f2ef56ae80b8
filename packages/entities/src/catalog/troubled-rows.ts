import { SynodError } from '@synod/protocol';
import type { EntityTrouble, FailedCall, RetryingPromise } from '../api/trouble-types.ts';
import { compareIds } from '../contract/order.ts';
import type { DueRow, EntitySummary, FailedRow } from '../contract/store.ts';
import { marksOfRow, retriesOf } from '../row/marks.ts';
import { entityStatusOf, stateIfReadable } from '../row/state.ts';
import { firstTimerOf } from '../row/unfinished.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { isSideRowId } from '../values/ids.ts';
import { mergedPages } from './any-of.ts';
import { correctedRow } from './rollback.ts';
import { LOAD_PAGE, PAGE, pagesOfRows } from './rows.ts';
import { loadStranding, type Stranding, type TroubleSource } from './trouble-source.ts';
import { rowsWithWaitingMessages } from './waiting-messages.ts';

// Finds the rows of the entities that are in trouble. It wakes none of them.

export const TROUBLES: readonly EntityTrouble[] = ['parked', 'stranded', 'failed', 'retrying', 'overdue'];

/** A timer is overdue, and a message from SQL is a trouble, once it is this many milliseconds late. */
const OVERDUE_MS = 60_000;

export const overdueBefore = ({ now }: TroubleSource): number => now - OVERDUE_MS;

export interface TroubledRow extends EntitySummary {
  readonly failed?: FailedCall | undefined;
  readonly retrying?: readonly RetryingPromise[] | undefined;
  /** When its overdue timer was due. */
  readonly dueAt?: number | undefined;
}

async function inspect(source: TroubleSource, stranding: Stranding, id: string): Promise<TroubledRow | undefined> {
  const row = await source.table.load(id);
  const state = stateIfReadable(row);
  if (!row || !state?.actor || entityStatusOf(state) === 'parked' || (await stranding.has(row))) return undefined;
  const { status, states, details } = row;
  const retrying = retriesOf(state);
  const dueAt = status === 'active' ? firstTimerOf(state) : Infinity;
  return {
    id,
    status,
    states,
    ...(details && { details }),
    ...(retrying.length > 0 && { retrying }),
    ...(dueAt < overdueBefore(source) && { dueAt }),
  };
}

/** The overdue entities, each once. Work in progress has a `wakeAt` of 0, which hides the row's timers. */
export async function* overduePages(source: TroubleSource, stranding: Stranding): AsyncGenerator<TroubledRow[], void> {
  const until = Math.max(0, Math.floor(overdueBefore(source)));
  const query = { shards: [...source.shards.keys()], from: 0, until, limit: LOAD_PAGE };
  const met = new Set<string>();
  let after: DueRow | undefined;
  do {
    const page: readonly DueRow[] = await source.table.call((store) => store.due({ ...query, after }));
    const unmet = page.filter(({ id }) => !met.has(id) && !isSideRowId(id));
    for (const { id } of unmet) met.add(id);
    const rows = await Promise.all(unmet.map(({ id }) => inspect(source, stranding, id)));
    yield rows.flatMap((row) => (row?.dueAt === undefined ? [] : row));
    after = page[LOAD_PAGE - 1];
  } while (after);
}

/** Reads the store's index of failures. Where that is lacking, it loads the active entities. */
async function* markedPages(
  { stored, table }: TroubleSource,
  from?: string,
): AsyncGenerator<readonly FailedRow[], void> {
  let after = from;
  while (stored.failed) {
    const page = await stored.failed({ after, limit: PAGE });
    if (!page) break;
    yield page;
    if (page.length < PAGE) return;
    after = page.at(-1)?.id;
  }
  for await (const page of pagesOfRows(stored, { status: 'active' }, after, LOAD_PAGE)) {
    const rows = await Promise.all(page.map(({ id }) => table.load(id)));
    yield page.flatMap((summary, at) => {
      const failure = rows[at] && marksOfRow(rows[at]).failure;
      return failure ? { ...summary, failure } : [];
    });
  }
}

/** The entities whose last call has failed, whether or not they are retrying. */
export async function* failurePages(source: TroubleSource, stranding: Stranding, after?: string) {
  for await (const page of markedPages(source, after)) {
    const areStranded = stranding.isEmpty ? [] : await Promise.all(page.map((row) => stranding.has(row)));
    yield page.filter((_, at) => !areStranded[at]);
  }
}

/** The parked or the stranded entities. A search for stranded ones reads the columns of all rows. */
export async function* stoppedPages(
  { stored }: TroubleSource,
  stranding: Stranding,
  trouble: 'parked' | 'stranded',
  after?: string,
): AsyncGenerator<readonly EntitySummary[], void> {
  const { rollback, isEmpty } = stranding;
  const wantsStranded = trouble === 'stranded';
  if (wantsStranded && isEmpty) return;
  const select = async (row: EntitySummary) => {
    if ((await stranding.has(row)) !== wantsStranded) return [];
    const corrected = rollback ? await correctedRow(rollback, row) : row;
    return wantsStranded || corrected.status === 'parked' ? [corrected] : [];
  };
  for await (const page of pagesOfRows(stored, wantsStranded ? {} : { status: 'parked' }, after))
    yield (await Promise.all(page.map(select))).flat();
}

/** All entities with a trouble after the row `after`, by their ids. @throws SynodError `ENTITY_INVALID`. */
export async function* troubledPages(
  source: TroubleSource,
  trouble: EntityTrouble,
  after?: string,
): AsyncGenerator<readonly TroubledRow[], void> {
  if (!TROUBLES.includes(trouble))
    throw entityInvalidError('condition trouble', 'use "parked", "stranded", "failed", "retrying" or "overdue"');
  const stranding = await loadStranding(source);
  if (trouble === 'parked' || trouble === 'stranded') {
    yield* stoppedPages(source, stranding, trouble, after);
    if (trouble === 'parked' || stranding.unnamed === 0) return;
    throw new SynodError(
      'ENTITY_QUERY_INCOMPLETE',
      `The list lacks ${stranding.unnamed} further stranded entities "${source.name}", which wait for a migration too. The log has the cause as ENTITY_STRANDED; correct it, and call migrateAll.`,
    );
  }
  if (trouble === 'overdue') {
    const rows: TroubledRow[] = [];
    for await (const page of overduePages(source, stranding)) rows.push(...page);
    return yield* sortedPages(rows, after);
  }
  const before = overdueBefore(source);
  const waiting = await rowsWithWaitingMessages(source, stranding, before, await source.stored.troubleSigns?.(before));
  const marked = failingPages(source, stranding, trouble, waiting, after);
  if (trouble === 'failed' || waiting.size === 0) yield* marked;
  else yield* mergedPages([marked, sortedPages([...waiting.values()], after)], byId);
}

const byId = (a: EntitySummary, b: EntitySummary): number => compareIds(a.id, b.id);

async function* sortedPages(all: readonly TroubledRow[], after?: string): AsyncGenerator<TroubledRow[], void> {
  const rows = all.filter(({ id }) => after === undefined || compareIds(id, after) > 0).sort(byId);
  for (let start = 0; start < rows.length; start += LOAD_PAGE) yield rows.slice(start, start + LOAD_PAGE);
}

/** The rows that have a trouble by their marks, without those in `except`. */
async function* failingPages(
  source: TroubleSource,
  stranding: Stranding,
  trouble: 'failed' | 'retrying',
  except: ReadonlyMap<string, unknown>,
  after?: string,
): AsyncGenerator<TroubledRow[], void> {
  for await (const all of failurePages(source, stranding, after)) {
    const page = all.filter(({ id }) => !except.has(id));
    if (trouble === 'failed') {
      yield page.flatMap(({ failure: { isRetrying, ...failed }, ...row }) => (isRetrying ? [] : { ...row, failed }));
      continue;
    }
    // The mark names only one promise.
    const ids = page.flatMap(({ id, failure }) => (failure.isRetrying ? id : []));
    for (let start = 0; start < ids.length; start += LOAD_PAGE) {
      const rows = await Promise.all(ids.slice(start, start + LOAD_PAGE).map((id) => inspect(source, stranding, id)));
      yield rows.flatMap((row) => (row?.retrying ? row : []));
    }
  }
}
