import type { EntityStatus, EntitySummary, RowFilter, RowGroup, SearchQuery } from './store.ts';

// The meaning of filters and groups.

/** When a row entered `state`, or else its latest entry into any state. 0 for a row without details. */
export function entryTimeOf({ states, details }: EntitySummary, state?: string): number {
  if (!details) return 0;
  return state === undefined ? Math.max(0, ...details.enteredAt) : (details.enteredAt[states.indexOf(state)] ?? 0);
}

/** Whether a filter has a condition that a row without details fails. */
export const needsDetails = (filter: RowFilter): boolean =>
  (filter.version ?? filter.error ?? filter.updatedBefore ?? filter.updatedAfter ?? filter.enteredBefore) !==
    undefined || Object.keys(filter.where ?? {}).length > 0;

export function predicateOf(filter: RowFilter): (row: EntitySummary) => boolean {
  const { state, status, lacks, version, error, enteredBefore } = filter;
  const { updatedBefore = Infinity, updatedAfter = -Infinity } = filter;
  const where = Object.entries(filter.where ?? {});
  const isDetailed = needsDetails(filter);
  return (row) => {
    if (row.status === null || row.status !== (status ?? row.status)) return false;
    if (state !== undefined && !row.states.includes(state)) return false;
    const { details } = row;
    if (!details) return !isDetailed;
    return (
      details.version === (version ?? details.version) &&
      details.error === (error ?? details.error) &&
      details.updatedAt < updatedBefore &&
      details.updatedAt > updatedAfter &&
      (enteredBefore === undefined || entryTimeOf(row, state) < enteredBefore) &&
      where.every(([name, value]) => details.fields?.[name] === value) &&
      !lacks?.every((name) => Object.hasOwn(details.fields ?? {}, name))
    );
  };
}

/** Beyond this many groups, new errors share one text. Errors with ids would otherwise give a group per entity. */
export const MAX_GROUPS = 10_000;

export const OTHER_ERRORS = '(other errors)';

interface OpenGroup extends RowGroup {
  count: number;
  details?: { updatedAt: number; enteredAt: number[]; version: number; error: string | null };
}

/** Joins rows or groups into groups. */
export class RowGroups {
  readonly #groups = new Map<string, OpenGroup>();

  add(
    { states, status, details }: Pick<RowGroup, 'states' | 'details'> & Pick<EntitySummary, 'status'>,
    count = 1,
  ): void {
    const base = `${status} ${details?.version} ${states.length} ${states.join('\0')}`;
    let error = details?.error ?? null;
    if (error !== null && this.#groups.size >= MAX_GROUPS && !this.#groups.has(`${base}\0${error}`))
      error = OTHER_ERRORS;
    const key = error === null ? base : `${base}\0${error}`;
    const group = this.#groups.get(key) ?? { states, status: status as EntityStatus, count: 0 };
    if (group.count === 0) this.#groups.set(key, group);
    group.count += count;
    if (!details) return;
    const { updatedAt, enteredAt, version } = details;
    group.details ??= { updatedAt, enteredAt: [], version, error };
    const earliest = group.details;
    earliest.updatedAt = Math.min(earliest.updatedAt, updatedAt);
    for (const [index, at] of enteredAt.entries())
      earliest.enteredAt[index] = Math.min(earliest.enteredAt[index] ?? at, at);
  }

  all(): RowGroup[] {
    return [...this.#groups.values()];
  }
}

type Place = { readonly id: string; readonly enteredAt?: number | undefined };

/** The order of `isByStay`. Ids are in the order of their UTF-8 bytes, as in a database. */
const compareStays = (a: Place, b: Place): number =>
  (a.enteredAt ?? 0) - (b.enteredAt ?? 0) || Buffer.compare(Buffer.from(a.id), Buffer.from(b.id));

/** The first `limit` rows after `after` in the order of `isByStay`. It keeps only these and one page in memory. */
export async function longestStays(
  pages: AsyncIterable<readonly EntitySummary[]>,
  { state, after, limit }: SearchQuery,
): Promise<EntitySummary[]> {
  const best: (Place & { row: EntitySummary })[] = [];
  for await (const page of pages) {
    const last = best[limit - 1];
    for (const row of page) {
      const place = { id: row.id, enteredAt: entryTimeOf(row, state), row };
      if ((!after || compareStays(place, after) > 0) && (!last || compareStays(place, last) < 0)) best.push(place);
    }
    best.sort(compareStays).splice(limit);
  }
  return best.map(({ row }) => row);
}
