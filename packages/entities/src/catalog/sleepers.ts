import { leafPathsOf } from '@synod/statechart/internal/host';
import type { EntitySummary } from '../contract/store.ts';
import { haveOneChart } from '../hosts/members.ts';
import type { EntityHost } from '../owner/context.ts';
import { withGainedTimers } from '../row/gained.ts';
import { type EntityState, isParkedAsUnfit, stateIfReadable, versionOf } from '../row/state.ts';
import { silentView } from '../row/view.ts';
import { chartOf } from '../settings/chart.ts';
import { idOfRow } from '../values/ids.ts';
import type { FieldPass } from './field-scan.ts';
import type { KindRows } from './kind-rows.ts';
import { loadLastScan } from './last-scan.ts';
import type { PacedLook } from './paced-look.ts';
import { requestPageOf } from './rows.ts';

// Brings a changed machine to the entities that sleep. Their owners store when a gained timer is due, and other new
// work is only counted. It migrates no entity.

/** A report names this many rows. A scan that finds more is not recorded. */
const MAX_IDS = 1_000;

export interface Sleepers {
  /** How many wait for `migrateAll`, by the states that they have after their migration. */
  readonly byState: Map<string, number>;
  readonly ids: string[];
  /** The number of those that do not fit the machine, and the id of one. */
  failing: number;
  failingId?: string;
  readonly failingRows: string[];
}

export const noSleepers = (): Sleepers => ({ byState: new Map(), ids: [], failing: 0, failingRows: [] });

export const waitingIn = ({ byState }: Sleepers): number => [...byState.values()].reduce((sum, n) => sum + n, 0);

/** Adds an entity to `found` if it needs an operator. Returns whether its owner must store a new time to wake. */
function judge({ context }: EntityHost, found: Sleepers, rowId: string, state: EntityState | undefined): boolean {
  if (state?.actor?.snapshot.status !== 'active' || versionOf(state.actor) > context.version) return false;
  const isParked = state.error !== null;
  // Other parked entities wait for `resume`.
  if (isParked && !isParkedAsUnfit(state)) return false;
  const view = silentView(context, idOfRow(rowId), state.actor, state.dropped);
  const isOlder = versionOf(state.actor) < context.version;
  if (view.mismatch !== undefined) {
    // An entity of this version that has been loaded counts as parked.
    if (isParked && !isOlder) return false;
    if (found.failing++ < MAX_IDS) found.failingRows.push(rowId);
    found.failingId ??= idOfRow(rowId);
    return false;
  }
  // An entity with work in progress does not sleep.
  if (state.isBusy || !view.hasChanged) return false;
  const gainsTimers = withGainedTimers(state.actor, view) !== undefined;
  if (!view.startsWork && !(gainsTimers && isParked)) return gainsTimers;
  const label = leafPathsOf(view.actor.snapshot.value).join(', ');
  found.byState.set(label, (found.byState.get(label) ?? 0) + 1);
  if (found.ids.length < MAX_IDS) found.ids.push(rowId);
  return false;
}

/**
 * Loads each unfinished row, unless the last scan has cleared it. While another chart runs, either
 * may be the one that stays, so the scan then only counts the rows of earlier versions.
 */
export async function findSleepers(
  host: EntityHost,
  { map, stored }: KindRows,
  look: PacedLook,
  fields: FieldPass | undefined,
): Promise<Sleepers> {
  const { context } = host;
  const { name, version, table, peers } = context;
  const found = noSleepers();
  const chart = chartOf(context);
  const isAlone = haveOneChart(context.ownership(), version, chart);
  if (!isAlone && version === 1) return found;
  const newest = isAlone ? version : version - 1;
  // The census counts the rows whose columns show that they do not fit.
  const mayWait = (row: EntitySummary) =>
    row.status !== 'done' && (row.details?.version ?? 0) <= newest && map.fateOf(row).doubt !== 'unfit';
  const last = await loadLastScan(host, chart);
  const needsLoad = (row: EntitySummary) => mayWait(row) && !last.hasCleared(row);
  if (fields) fields.isCheckedByLook = needsLoad;

  async function visit({ id }: EntitySummary): Promise<void> {
    const row = await table.load(id);
    const state = stateIfReadable(row);
    const gainsTimers = judge(host, found, id, state);
    if (gainsTimers && isAlone && !look.isOutdated())
      await peers.get(name)?.request(idOfRow(id), { type: 'read', storesWakeTime: true });
    await fields?.check(row, state);
  }

  let listed = 0;
  let loads = 0;
  const updatedAfter = table.keepsDetails ? last.changedAfter : undefined;
  for await (const page of look.pages(stored, { updatedAfter }, requestPageOf(context))) {
    const rows = page.filter(needsLoad);
    listed += page.length;
    loads += rows.length;
    await Promise.all(rows.map(visit));
  }
  const reported = found.failing + waitingIn(found);
  // The record would save nothing if the next scan must load the same rows. An empty store may yet get an import.
  const isUseful = listed > 0 && (reported === 0 || (reported < loads && reported <= MAX_IDS));
  if (isUseful && isAlone && !look.isOutdated()) await last.replace([...found.ids, ...found.failingRows]);
  return found;
}
