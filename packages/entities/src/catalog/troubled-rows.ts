import type { EntityTrouble, RetryingPromise } from '../api/trouble-types.ts';
import { compareIds } from '../contract/order.ts';
import type { DueRow, EntitySummary } from '../contract/store.ts';
import { PAUSING } from '../row/retention.ts';
import { entityStatusOf, stateIfReadable } from '../row/state.ts';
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

export interface TroubledRow extends EntitySummary {
  readonly retrying?: readonly RetryingPromise[] | undefined;
  /** When its overdue timer was due. */
  readonly dueAt?: number | undefined;
}

type WakeRange = readonly [from: number, until: number];

/** The `wakeAt` of the rows with work in progress, or in a pause between two calls. It hides their timers. */
export const BUSY: WakeRange = [0, PAUSING];

export const lateRangeOf = ({ now }: TroubleSource): WakeRange => [PAUSING + 1, Math.floor(now - OVERDUE_MS)];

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

/** The retrying and the overdue entities among the first `limit` in a range of the index of due rows. */
export async function findDue(source: TroubleSource, stranding: Stranding, [from, until]: WakeRange, limit = Infinity) {
  const query = { shards: [...source.shards.keys()], from, until, limit: LOAD_PAGE };
  const rows: TroubledRow[] = [];
  let after: DueRow | undefined;
  for (let left = limit; until >= from; ) {
    const page = await source.table.call((store) => store.due({ ...query, after }));
    const due = page.filter(({ id }) => !isSideRowId(id));
    for (const row of await Promise.all(due.slice(0, left).map(({ id }) => inspect(source, stranding, id))))
      if (row?.retrying || row?.dueAt !== undefined) rows.push(row);
    left -= due.length;
    if (left < 0) return { rows, isCut: true };
    if (page.length < LOAD_PAGE) break;
    after = page.at(-1);
  }
  return { rows, isCut: false };
}

/** An entity may move from one range to another between two reads. */
export const distinctRowsOf = (...ranges: readonly { readonly rows: readonly TroubledRow[] }[]): TroubledRow[] => [
  ...new Map(ranges.flatMap(({ rows }) => rows.map((row) => [row.id, row] as const))).values(),
];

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
  const ranges = [await findDue(source, stranding, BUSY)];
  if (trouble === 'overdue') ranges.push(await findDue(source, stranding, lateRangeOf(source)));
  const rows = distinctRowsOf(...ranges)
    .filter((row) => (trouble === 'overdue' ? row.dueAt : row.retrying) !== undefined)
    .filter(({ id }) => after === undefined || compareIds(id, after) > 0)
    .sort((a, b) => compareIds(a.id, b.id));
  for (let start = 0; start < rows.length; start += LOAD_PAGE) yield rows.slice(start, start + LOAD_PAGE);
}
