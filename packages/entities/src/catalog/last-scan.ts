import type { EntitySummary } from '../contract/store.ts';
import { type RowPlace, writeSideRow } from '../owner/commit/side-rows.ts';
import type { EntityHost } from '../owner/context.ts';
import { ABSENT_ENTITY, MAX_REQUEST_AGE_MS, type RowContent, stateIfReadable } from '../row/state.ts';
import { fingerprint, SCAN_ROW_ID } from '../values/ids.ts';

// A row of the kind records the last scan for sleeping entities, so that no host restores an unchanged entity again.
// Earlier releases ignore that row until it expires.

export const KEEP_MS = 365 * 86_400_000;

export interface LastScan {
  /** Set if it has cleared all rows with details that have not changed after this time. */
  readonly changedAfter: number | undefined;
  /** Whether it has found nothing wrong with a row as that is now. */
  hasCleared(row: EntitySummary): boolean;
  /** Records a complete scan that began with the load of this one. */
  replace(reportedIds: readonly string[]): Promise<unknown>;
}

/** Loads a row that belongs to the whole kind. Replacing it takes the current `token` of shard 0. */
export async function loadKindRow(host: EntityHost, id: string, token = host.tokenOf(0) ?? 0) {
  const location = { id, shard: 0, token };
  const place: RowPlace = { host, location, epoch: undefined };
  const row = await host.context.table.load(id, { shard: 0, found: (_, { epoch }) => (place.epoch = epoch) });
  return {
    content: stateIfReadable(row),
    replace: (content: RowContent) => writeSideRow(place, id, content, (row?.revision ?? 0) + 1),
  };
}

/** `code` is the result of `chartOf`. */
export async function loadLastScan(host: EntityHost, code: string): Promise<LastScan> {
  const { context } = host;
  const at = Math.floor(context.wallTime());
  const row = await loadKindRow(host, SCAN_ROW_ID);
  const stored = row.content?.scan;
  const last = stored?.code === code ? stored : undefined;
  const reported = new Set(last?.reported);
  // A host of another chart may have written since, as during a rollback, and its clock may be behind.
  const since = (last?.at ?? -Infinity) - MAX_REQUEST_AGE_MS;
  return {
    changedAfter: last && reported.size === 0 ? since : undefined,
    hasCleared: ({ id, details }) => !!details && details.updatedAt <= since && !reported.has(fingerprint(id)),
    async replace(reportedIds) {
      const scan = { code, at, reported: reportedIds.map(fingerprint) };
      const content = { ...ABSENT_ENTITY, expiresAt: at + KEEP_MS, scan };
      // Without the record, as on a full disk, the next scan only takes longer.
      await row.replace(content).catch(() => {});
    },
  };
}
