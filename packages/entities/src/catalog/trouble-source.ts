import type { EntitySummary } from '../contract/store.ts';
import { stateIfReadable, versionOf } from '../row/state.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { fingerprint, STRANDED_ROW_ID } from '../values/ids.ts';
import type { Rollback } from './rollback.ts';
import type { QueriedTable } from './rows.ts';
import { groupKeyOf, tokenSumOf } from './stranded-record.ts';

/** A kind as its store has it at one moment. It needs no machine. */
export interface TroubleSource {
  readonly name: string;
  readonly table: BatchedTable;
  /** The rows with their stored states. */
  readonly stored: QueriedTable;
  /** The time of day. */
  readonly now: number;
  /** The version of each listed host. */
  readonly hostVersions: readonly number[];
  /** The token of each shard, and the highest version that has owned it. */
  readonly shards: readonly { readonly token: number; readonly version: number }[];
}

/** The store's knowledge of the stranded entities. */
export interface Stranding {
  readonly rollback: Rollback | undefined;
  /** The number of entities that a later version has stored. Undefined if no host has counted them yet. */
  readonly newer: number | undefined;
  /** The number of entities whose migration is missing or fails, or that wait for `migrateAll`. */
  readonly unfit: number;
  /** The number of those that `has` does not know. */
  readonly unnamed: number;
  readonly since: number | undefined;
  /** Whether no entity can be stranded. */
  readonly isEmpty: boolean;
  has(row: EntitySummary): Promise<boolean>;
}

/** Without a host, the last look of one still holds. */
export async function loadStranding({ name, table, stored, hostVersions, shards }: TroubleSource): Promise<Stranding> {
  const last = stateIfReadable(await table.load(STRANDED_ROW_ID))?.stranded;
  const newest = Math.max(0, ...shards.map(({ version }) => version));
  const lastRunning = last && last.newer + last.unfit > 0 ? last.running : newest;
  const running = hostVersions.length > 0 ? Math.max(...hostVersions) : lastRunning;
  const record = last?.running === running ? last : undefined;
  const rollback = newest > running ? { name, table, rows: stored, running } : undefined;
  // A later version may have run again since the look, but only if a shard has moved.
  const isCurrent = hostVersions.length === 0 || record?.tokens === tokenSumOf({ shards });
  const newer = rollback ? (isCurrent ? record?.newer : undefined) : 0;
  const unfit = record?.unfit ?? 0;
  const groups = new Set(record?.groups);
  const failing = new Set(record?.failing);
  return {
    rollback,
    newer,
    unfit,
    unnamed: record?.unnamed ?? 0,
    since: record && record.newer + unfit > 0 ? record.since : undefined,
    isEmpty: newer === 0 && unfit === 0,
    async has(row) {
      const { id, status, details } = row;
      if (rollback) {
        // Only the data of a row without details tells its version.
        const version = details?.version ?? versionOf(stateIfReadable(await table.load(id))?.actor ?? null);
        if (version > running) return true;
      }
      if (unfit === 0 || status === 'done') return false;
      return groups.has(groupKeyOf(row)) || failing.has(fingerprint(id));
    },
  };
}
