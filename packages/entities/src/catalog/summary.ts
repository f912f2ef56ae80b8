import type { TroubleCount, TroubleSummary } from '../api/trouble-types.ts';
import type { TroubleSigns } from '../contract/store.ts';
import { keptRows } from '../row/kept.ts';
import { KEPT_FROM } from '../row/state.ts';
import { groupPages, groupRows, totalOf } from './rows.ts';
import { loadStranding, type Stranding, type TroubleSource } from './trouble-source.ts';
import { failurePages, overdueBefore, overduePages, stoppedPages } from './troubled-rows.ts';
import { rowsWithWaitingMessages } from './waiting-messages.ts';

/** A store that gives no signs is searched for every trouble. */
const ALL_SIGNS: TroubleSigns = { parked: true, failed: true, overdue: true, deadLetters: true };

/** Counts troubles, and keeps the time at which the oldest began. */
class Tally {
  #count = 0;
  #since = Infinity;

  add(since: number | undefined, count = 1): this {
    this.#count += count;
    this.#since = Math.min(this.#since, since ?? Infinity);
    return this;
  }

  get total(): TroubleCount {
    const count = this.#count;
    return count > 0 && this.#since < Infinity ? { count, since: Math.floor(this.#since) } : { count };
  }
}

async function countParked(source: TroubleSource, stranding: Stranding): Promise<TroubleCount> {
  const groups = await (stranding.isEmpty && !stranding.rollback
    ? groupRows(source.stored, { status: 'parked' })
    : groupPages(stoppedPages(source, stranding, 'parked')));
  return groups.reduce((tally, { details, count }) => tally.add(details?.updatedAt, count), new Tally()).total;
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
  const signs = (await source.stored.troubleSigns?.(overdueBefore(source))) ?? ALL_SIGNS;
  const failed = new Tally();
  const retrying = new Tally();
  const overdue = new Tally();
  const deadLetters = new Tally();
  const waiting = await rowsWithWaitingMessages(source, stranding, overdueBefore(source), signs);
  for (const row of waiting.values()) retrying.add(Math.min(...row.retrying.map(({ since = Infinity }) => since)));
  if (signs.failed)
    for await (const page of failurePages(source, stranding))
      for (const { id, failure } of page)
        if (!waiting.has(id)) (failure.isRetrying ? retrying : failed).add(failure.since);
  if (signs.overdue)
    for await (const page of overduePages(source, stranding)) for (const { dueAt } of page) overdue.add(dueAt);
  if (signs.deadLetters)
    for await (const page of keptRows(source.table, source.shards.length))
      for (const { wakeAt } of page) deadLetters.add(wakeAt - KEPT_FROM);
  return {
    parked: signs.parked ? await countParked(source, stranding) : { count: 0 },
    stranded: new Tally().add(stranding.since, await countStranded(source, stranding)).total,
    failed: failed.total,
    retrying: retrying.total,
    overdue: overdue.total,
    deadLetters: deadLetters.total,
  };
}
