import type { EntityTrouble, RetryingPromise } from '../api/trouble-types.ts';
import { compareIds } from '../contract/order.ts';
import type { DueRow, EntitySummary } from '../contract/store.ts';
import { entityStatusOf, KEPT_FROM, stateIfReadable } from '../row/state.ts';
import { firstTimerOf, retryingOf } from '../row/unfinished.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { isSideRowId } from '../values/ids.ts';
import { correctedRow } from './rollback.ts';
import { LOAD_PAGE, pagesOfRows } from './rows.ts';
import { loadStranding, type Stranding, type TroubleSource } from './trouble-source.ts';

// Finds the rows of the entities that are in trouble. It wakes none of them.

export const TROUBLES: readonly EntityTrouble[] = ['parked', 'stranded', 'retrying', 'overdue'];

/** A timer is overdue once it is this many milliseconds late. */
const OVERDUE_MS = 60_000;

/** A search ends once it has met each row this many times on average. */
const MAX_MEETINGS = 10;

export interface TroubledRow extends EntitySummary {
  readonly retrying?: readonly RetryingPromise[] | undefined;
  /** When its overdue timer was due. */
  readonly dueAt?: number | undefined;
}

/** Where a search stops in each range: after this many entities, or after this many rows without trouble. */
interface Limits {
  readonly loads: number;
  /** It concerns only the timers that are not late. No index has the pauses of retry loops among them. */
  readonly misses: number;
}

const NO_LIMITS: Limits = { loads: Infinity, misses: Infinity };

interface WakeRange extends Limits {
  readonly from: number;
  readonly until: number;
}

/** The ranges of `wakeAt` in which a trouble can lie. Work in progress has 0, which hides the row's timers. */
function rangesOf({ now }: TroubleSource, trouble: 'retrying' | 'overdue', { loads, misses }: Limits): WakeRange[] {
  const late = Math.max(0, Math.floor(now - OVERDUE_MS));
  return [
    { from: 0, until: 0, loads, misses: Infinity },
    { from: 1, until: late, loads, misses: Infinity },
    ...(trouble === 'retrying' ? [{ from: late + 1, until: KEPT_FROM - 1, loads, misses }] : []),
  ];
}

async function inspect(source: TroubleSource, stranding: Stranding, id: string): Promise<TroubledRow | undefined> {
  const row = await source.table.load(id);
  const state = stateIfReadable(row);
  if (!row || !state?.actor || entityStatusOf(state) !== 'active' || (await stranding.has(row))) return undefined;
  const { status, states, details } = row;
  const retrying = retryingOf(state.actor, state);
  const dueAt = firstTimerOf(state);
  return {
    id,
    status,
    states,
    ...(details && { details }),
    ...(retrying.length > 0 && { retrying }),
    ...(dueAt < source.now - OVERDUE_MS && { dueAt }),
  };
}

interface Found {
  readonly rows: ReadonlyMap<string, TroubledRow>;
  /** Set if it has stopped at the limit of loads, or has kept meeting the same rows. */
  readonly isCut?: true;
  /** The last `wakeAt` that it has read, if it has stopped at the limit of misses. */
  readonly searchedUntil?: number;
}

/** The retrying and the overdue entities in a range of the index of due rows. */
async function findInRange(source: TroubleSource, stranding: Stranding, range: WakeRange): Promise<Found> {
  const { from, until, loads, misses } = range;
  const query = { shards: [...source.shards.keys()], from, until, limit: LOAD_PAGE };
  const rows = new Map<string, TroubledRow>();
  const met = new Set<string>();
  let after: DueRow | undefined;
  for (let left = loads, read = LOAD_PAGE; until >= from; read += LOAD_PAGE) {
    const page = await source.table.call((store) => store.due({ ...query, after }));
    const due = page.filter(({ id }) => !met.has(id) && !isSideRowId(id));
    for (const { id } of page) met.add(id);
    for (const row of await Promise.all(due.slice(0, left).map(({ id }) => inspect(source, stranding, id))))
      if (row?.retrying || row?.dueAt !== undefined) rows.set(row.id, row);
    left -= due.length;
    if (left < 0) return { rows, isCut: true };
    after = page[LOAD_PAGE - 1];
    if (!after) break;
    if (met.size - rows.size >= misses) return { rows, searchedUntil: after.wakeAt };
    // Short timers move ahead of the search, which must not follow them for ever.
    if (read > MAX_MEETINGS * met.size) return { rows, isCut: true };
  }
  return { rows };
}

/** Searches each range of a trouble. Those of `retrying` include those of `overdue`. */
export async function findDue(
  source: TroubleSource,
  stranding: Stranding,
  trouble: 'retrying' | 'overdue',
  limits = NO_LIMITS,
) {
  const found: Found[] = [];
  for (const range of rangesOf(source, trouble, limits)) found.push(await findInRange(source, stranding, range));
  // An entity may move from one range to another between two reads.
  const distinct = new Map(found.flatMap(({ rows }) => [...rows]));
  return {
    rows: [...distinct.values()],
    isCut: found.some(({ isCut }) => isCut),
    searchedUntil: found.at(-1)?.searchedUntil,
  };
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
    throw entityInvalidError('condition trouble', 'use "parked", "stranded", "retrying" or "overdue"');
  const stranding = await loadStranding(source);
  if (trouble === 'parked' || trouble === 'stranded') return yield* stoppedPages(source, stranding, trouble, after);
  const rows = (await findDue(source, stranding, trouble)).rows
    .filter((row) => (trouble === 'overdue' ? row.dueAt : row.retrying) !== undefined)
    .filter(({ id }) => after === undefined || compareIds(id, after) > 0)
    .sort((a, b) => compareIds(a.id, b.id));
  for (let start = 0; start < rows.length; start += LOAD_PAGE) yield rows.slice(start, start + LOAD_PAGE);
}
