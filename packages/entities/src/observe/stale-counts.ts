import type { EntitySummary } from '../contract/store.ts';
import type { countEntities, DashboardSearch } from './dashboard.ts';

export type Counts = Awaited<ReturnType<typeof countEntities>>;
export type SeenRow = Pick<EntitySummary, 'status' | 'states'>;

/**
 * Whether rows disprove the numbers of parked entities. `search` is the query that found them.
 * The other numbers change all the time in a busy app, and do not justify a scan.
 */
export function contradictsCounts(counts: Counts, rows: readonly SeenRow[], search?: DashboardSearch): boolean {
  const parked = rows.filter(({ status }) => status === 'parked');
  const countedIn = (state?: string) =>
    state === undefined ? counts.parked : (counts.states.find(({ path }) => path === state)?.parked ?? 0);
  if (parked.length > counts.parked) return true;
  for (const path of new Set(parked.flatMap(({ states }) => states)))
    if (parked.filter(({ states }) => states.includes(path)).length > countedIn(path)) return true;
  if (!search || search.after || rows.length >= search.limit) return false;
  const { state, status = 'parked', version, cause, where = [] } = search.filter;
  return status === 'parked' && (version ?? cause ?? where[0]) === undefined && parked.length < countedIn(state);
}
