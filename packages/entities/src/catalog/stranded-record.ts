import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { RowGroup } from '../contract/store.ts';
import type { EntityHost } from '../owner/context.ts';
import type { StrandedRecord } from '../row/scan.ts';
import { ABSENT_ENTITY } from '../row/state.ts';
import { fingerprint, STRANDED_ROW_ID } from '../values/ids.ts';
import { KEEP_MS, loadKindRow } from './last-scan.ts';
import { totalOf } from './rows.ts';
import { waitingIn } from './sleepers.ts';
import { runningVersionOf, type Stranded } from './stranded.ts';

// A row of the kind records the last look for stranded entities, because no index has versions, and only a host has
// the migrations. Earlier releases ignore that row until it expires.

export const tokenSumOf = ({ shards }: { readonly shards: readonly { readonly token: number }[] }): number =>
  shards.reduce((sum, { token }) => sum + token, 0);

/** The same text for a group and for each of its rows. */
export const groupKeyOf = ({ states, details }: Pick<RowGroup, 'states' | 'details'>): string =>
  JSON.stringify([details?.version ?? 0, states]);

export const isRolledBack = (table: OwnershipTable, version: number): boolean => {
  const running = runningVersionOf(table, version);
  return table.shards.some((shard) => shard.version > running);
};

/** Stores the result of a look that began with the ownership `table`. The hosts' versions date from `changedAt`. */
export async function recordStranded(host: EntityHost, found: Stranded, table: OwnershipTable, changedAt: number) {
  const { version, wallTime } = host.context;
  const running = runningVersionOf(table, version);
  const isRollback = isRolledBack(table, version);
  // Only a host of the running version can judge the migrations.
  if (version !== running) return;
  const { content, replace } = await loadKindRow(host, STRANDED_ROW_ID);
  const last = content?.stranded;
  const unfit = totalOf(found.unfit) + found.sleepers.failing + waitingIn(found.sleepers);
  if (!isRollback && unfit === 0 && !last?.unfit && !last?.newer) return;
  const named = [...found.sleepers.failingRows, ...found.sleepers.ids];
  const stranded: StrandedRecord = {
    running,
    tokens: tokenSumOf(table),
    since: last?.running === running && last.newer + last.unfit > 0 ? last.since : Math.floor(changedAt),
    newer: found.newer,
    unfit,
    groups: found.unfit.map(groupKeyOf),
    failing: named.map(fingerprint),
    unnamed: unfit - totalOf(found.unfit) - named.length,
  };
  await replace({ ...ABSENT_ENTITY, expiresAt: wallTime() + KEEP_MS, stranded });
}
