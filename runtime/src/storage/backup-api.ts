// This is apart from backup.ts, so that an app's compiler does not read the declarations of lmdb.

import { checkOptions } from '@synod/statechart/internal';
import { logOf } from '../log-of.ts';
import type { System } from '../system.ts';
import { backupRefused } from './backup.ts';
import { lagWarning, type ReplicaLags } from './replica-lags.ts';

interface BackedUpStorage {
  backUp?(to: string): Promise<void>;
  lags?(): Promise<ReplicaLags>;
}

/**
 * Backs up the storage of a running system into the new directory `to`, whose parent must exist. The backup is one
 * moment of the whole storage, with every write that this node had stored before the call. A shutdown cancels it.
 *
 * A group acknowledges a write that a majority has stored, so a replica's backup can lack the writes that are on their
 * way to it. If a replica that the system has opened is further behind, or cannot tell, the log gets the warning
 * `BACKUP_MAY_LAG`. The backup does not wait for the group, so the warning can come up to two seconds later.
 *
 * To restore replicated groups from it, use `synod recover`. See packages/docs/book/restore.md.
 * @throws SynodError `BACKUP_REFUSED`, `BACKUP_FAILED`, `STORAGE_FULL`, `STORAGE_FAILED`.
 */
export async function backUpStorage(options: { readonly system: System; readonly to: string }): Promise<void> {
  checkOptions('backUpStorage', options, 'system to');
  const log = logOf(options?.system);
  const { storage } = (log ?? {}) as { storage?: BackedUpStorage };
  if (!storage?.backUp) throw backupRefused('The option system must be a system with a storage of createLmdbStorage.');
  if (typeof options.to !== 'string' || !options.to) throw backupRefused('The option to must name a new directory.');
  const lags = storage.lags?.();
  await storage.backUp(options.to);
  void lags?.then((found) => {
    const warning = lagWarning(options.to, found);
    if (warning) log?.warn('BACKUP_MAY_LAG', warning);
  });
}
