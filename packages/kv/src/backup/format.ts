import * as v from 'valibot';
import { countSchema, key, lifetimeFields, revision, type savedLeaseSchema, value } from '../schemas.ts';
import type { KvState } from '../store.ts';

// The file of a backup: JSON Lines with a header, the leases, the keys in any order, and an end.

export const BACKUP_FORMAT = 'synod-kv-backup';
/** Version 1 has no leases and no expiring keys. */
export const BACKUP_VERSION = 2;

/** The whole store at one moment. */
export interface KvBackup {
  /** The store has all writes up to this revision, and none after it. */
  readonly revision: number;
  readonly state: KvState;
}

/** `keys` is the number of keys in the backup. */
export const backupHeader = v.strictObject({
  format: v.literal(BACKUP_FORMAT),
  version: v.picklist([1, BACKUP_VERSION]),
  revision,
  keys: countSchema,
});
export const backupEntry = v.strictObject({ key, value, revision, ...lifetimeFields });
/** `sha256`: the checksum of all lines before this one, each with the \n after it, in hexadecimal. */
export const backupEnd = v.strictObject({ end: v.literal(true), sha256: v.string() });

export type BackupHeader = v.InferOutput<typeof backupHeader>;
export type BackupLine = BackupHeader | v.InferOutput<typeof savedLeaseSchema | typeof backupEntry | typeof backupEnd>;
