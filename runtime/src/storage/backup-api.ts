// This is apart from backup.ts, so that an app's compiler does not read the declarations of lmdb.

import { checkOptions } from '@synod/statechart/internal';
import { logOf } from '../log-of.ts';
import type { System } from '../system.ts';
import { backupRefused } from './backup.ts';

/**
 * Backs up the storage of a running system into the new directory `to`, whose parent must exist. The backup is one
 * moment of the whole storage, and has every write that was acknowledged before the call. A shutdown cancels it.
 * To restore replicated groups from it, use `synod recover`. See packages/docs/book/restore.md.
 * @throws SynodError `BACKUP_REFUSED`, `BACKUP_FAILED`, `STORAGE_FULL`, `STORAGE_FAILED`.
 */
export async function backUpStorage(options: { readonly system: System; readonly to: string }): Promise<void> {
  checkOptions('backUpStorage', options, 'system to', { log: logOf(options?.system) });
  const { storage } = (logOf(options?.system) ?? {}) as { storage?: { backUp?(to: string): Promise<void> } };
  if (!storage?.backUp) throw backupRefused('The option system must be a system with a storage of createLmdbStorage.');
  if (typeof options.to !== 'string' || !options.to) throw backupRefused('The option to must name a new directory.');
  await storage.backUp(options.to);
}
