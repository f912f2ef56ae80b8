import type { Storage } from './storage.ts';

// A storage that was opened from a backup says so in a record, which wrappers of the storage pass on.

/** No actor can have this name. */
const RECORD = '$backup';

export const isFromBackup = async (storage: Storage): Promise<boolean> =>
  (await storage.recover(RECORD))?.isBackup === true;

export const setFromBackup = (storage: Storage, value: boolean): Promise<void> =>
  storage.write(RECORD, [{ field: 'isBackup', kind: 'value', value }]);
