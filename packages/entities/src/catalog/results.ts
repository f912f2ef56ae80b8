import type { EntityCounts, ListedEntity } from '../api/list-types.ts';
import { entryTimeOf } from '../contract/filter.ts';
import type { EntityStatus, RowGroup } from '../contract/store.ts';
import { idOfRow } from '../values/ids.ts';
import type { TroubledRow } from './troubled-rows.ts';

// Rows and groups as users get them.

export function listedEntityOf(row: TroubledRow, state?: string): ListedEntity {
  const { id, status, states, details, failed, retrying, dueAt } = row;
  return {
    id: idOfRow(id),
    status: status as EntityStatus,
    // A store may return its own objects.
    states: [...states],
    fields: { ...details?.fields },
    createdAt: details?.createdAt,
    updatedAt: details?.updatedAt,
    enteredAt: details?.enteredAt.length ? entryTimeOf(row, state) : undefined,
    version: details?.version,
    error: details?.error ?? undefined,
    ...(failed && { failed }),
    ...(retrying && { retrying }),
    ...(dueAt !== undefined && { dueAt }),
  };
}

export function countsOfGroups(groups: readonly RowGroup[]): EntityCounts {
  const tally = (keysOf: (group: RowGroup) => readonly string[]) => {
    const counts = new Map<string, number>();
    for (const group of groups) for (const key of keysOf(group)) counts.set(key, (counts.get(key) ?? 0) + group.count);
    return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
  };
  const statuses = { active: 0, done: 0, parked: 0, ...tally(({ status }) => [status]) };
  return {
    total: statuses.active + statuses.done + statuses.parked,
    states: tally(({ states }) => states),
    statuses,
    versions: tally(({ details }) => [String(details?.version ?? 'unknown')]),
  };
}
