import type { TroubleCount, TroubleSummary } from '../api/trouble-types.ts';
import { groupPages, groupRows, totalOf } from './rows.ts';
import { loadStranding, type Stranding, type TroubleSource } from './trouble-source.ts';
import { findDue, stoppedPages } from './troubled-rows.ts';

/** They keep the cost of a summary independent of the number of entities. */
const LIMITS = { loads: 10_000, misses: 1_000 };

function countOf(count: number, times: readonly (number | undefined)[]): TroubleCount {
  const since = times.reduce<number>((earliest, time) => Math.min(earliest, time ?? Infinity), Infinity);
  return count > 0 && since < Infinity ? { count, since: Math.floor(since) } : { count };
}

async function countParked(source: TroubleSource, stranding: Stranding): Promise<TroubleCount> {
  const groups = await (stranding.isEmpty && !stranding.rollback
    ? groupRows(source.stored, { status: 'parked' })
    : groupPages(stoppedPages(source, stranding, 'parked')));
  const times = groups.map(({ details }) => details?.updatedAt);
  return countOf(totalOf(groups), times);
}

/** After a rollback, it reads the columns of all rows until a host has recorded its own count. */
async function countStranded(source: TroubleSource, stranding: Stranding): Promise<number> {
  const { rollback, newer = 0, unfit } = stranding;
  if (!rollback || stranding.newer !== undefined) return newer + unfit;
  const groups = await groupRows(source.stored, {});
  if (groups.some(({ details }) => !details))
    return totalOf(await groupPages(stoppedPages(source, stranding, 'stranded')));
  return unfit + totalOf(groups.filter(({ details }) => (details?.version ?? 0) > rollback.running));
}

/** Counts the entities that are in trouble, from the store alone. @throws SynodError `ENTITY_STORE_UNAVAILABLE`. */
export async function summarize(source: TroubleSource): Promise<TroubleSummary> {
  const stranding = await loadStranding(source);
  const { rows: due, isCut, searchedUntil } = await findDue(source, stranding, 'retrying', LIMITS);
  const retrying = due.filter((row) => row.retrying);
  const failedAt = retrying.flatMap((row) => row.retrying?.map(({ since }) => since));
  const dueAt = due.flatMap((row) => row.dueAt ?? []);
  return {
    parked: await countParked(source, stranding),
    stranded: countOf(await countStranded(source, stranding), [stranding.since]),
    retrying: countOf(retrying.length, failedAt),
    overdue: countOf(dueAt.length, dueAt),
    ...(isCut && { incomplete: true }),
    ...(searchedUntil !== undefined && { searchedUntil }),
  };
}
