import { type ActorRecord, leafPathsOf } from '@synod/statechart/internal/host';
import type { EntitySummary, RowGroup } from '../contract/store.ts';
import type { EntityHost } from '../owner/context.ts';
import { type EntityState, isParkedAsUnfit, stateIfReadable, versionOf } from '../row/state.ts';
import { firstTimerOf } from '../row/unfinished.ts';
import { silentView } from '../row/view.ts';
import { idOfRow } from '../values/ids.ts';
import type { KindRows } from './kind-rows.ts';
import { loadLastScan } from './last-scan.ts';
import type { PacedLook } from './paced-look.ts';

// Finds the sleeping entities of earlier versions whose new timers or invokes wait. It wakes and stores none of them.

/** A report names this many rows. A scan that finds more is not recorded. */
const MAX_IDS = 1_000;

export interface Sleepers {
  /** How many wait for `migrateAll`, by the states that they have after their migration. */
  readonly byState: Map<string, number>;
  readonly ids: string[];
  /** The number of those whose migration fails, and the id of one. */
  failing: number;
  failingId?: string;
  readonly failingRows: string[];
}

export const noSleepers = (): Sleepers => ({ byState: new Map(), ids: [], failing: 0, failingRows: [] });

export const waitingIn = ({ byState }: Sleepers): number => [...byState.values()].reduce((sum, n) => sum + n, 0);

const startOf = ({ dueAt, delayMs }: ActorRecord['timers'][number]): number => Math.round(dueAt - delayMs);

/** Whether a timer is late if the entity sleeps until its first stored one. A new delay counts from its waking. */
function hasLateTimer(stored: EntityState, actor: ActorRecord): boolean {
  const starts = stored.actor?.timers.map(startOf);
  const isNewDelay = (timer: ActorRecord['timers'][number]) =>
    !timer.isDeadline && Number.isFinite(timer.dueAt) && !starts?.includes(startOf(timer));
  return firstTimerOf({ ...stored, actor }) < firstTimerOf(stored) || actor.timers.some(isNewDelay);
}

/**
 * Loads each unfinished row of an earlier version that may gain work, unless the last scan has cleared it.
 * `groups` are those of the census.
 */
export async function findSleepers(
  host: EntityHost,
  { map, stored }: KindRows,
  groups: readonly RowGroup[],
  look: PacedLook,
): Promise<Sleepers> {
  const { context } = host;
  const { version, table } = context;
  const found = noSleepers();
  const mayWait = (row: EntitySummary | RowGroup) =>
    row.status !== 'done' && (row.details?.version ?? 0) < version && map.mayHaveWork(row);

  function judge(rowId: string, state: EntityState | undefined): void {
    if (state?.actor?.snapshot.status !== 'active' || versionOf(state.actor) >= version) return;
    // Other parked entities wait for `resume`.
    if (state.error !== null && !isParkedAsUnfit(state)) return;
    const { actor, hasEffects, mismatch } = silentView(context, idOfRow(rowId), state.actor, state.dropped);
    if (mismatch !== undefined) {
      if (found.failing++ < MAX_IDS) found.failingRows.push(rowId);
      found.failingId ??= idOfRow(rowId);
      return;
    }
    // An entity with work in progress does not sleep.
    if (state.isBusy || !(hasEffects || hasLateTimer(state, actor))) return;
    const label = leafPathsOf(actor.snapshot.value).join(', ');
    found.byState.set(label, (found.byState.get(label) ?? 0) + 1);
    if (found.ids.length < MAX_IDS) found.ids.push(rowId);
  }

  if (!groups.some(mayWait)) return found;
  const last = await loadLastScan(host);
  const updatedAfter = groups.filter(mayWait).every(({ details }) => details) ? last.changedAfter : undefined;
  let loads = 0;
  for await (const page of look.pages(stored, { updatedAfter })) {
    const rows = page.filter((row) => mayWait(row) && !last.hasCleared(row));
    loads += rows.length;
    await Promise.all(rows.map(async ({ id }) => judge(id, stateIfReadable(await table.load(id)))));
  }
  const reported = found.failing + waitingIn(found);
  // The record would save nothing if the next scan must load the same rows.
  const isUseful = reported === 0 || (reported < loads && reported <= MAX_IDS);
  if (isUseful && !look.isOutdated()) await last.replace([...found.ids, ...found.failingRows]);
  return found;
}
