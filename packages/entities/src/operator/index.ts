// For the command `synod entities`. This entry is not published.

export { TROUBLES } from '../catalog/troubled-rows.ts';
export { eraseStored } from './erase/erasure.ts';
export { keptKeysOf, keptMessagesOf, readKept } from './kept-messages.ts';
export {
  countStored,
  type EntityReport,
  listStored,
  reportEntity,
  storedSecretNames,
  summarizeStored,
  warningsOf,
} from './read.ts';
export { migrateStored, type RepairOptions, type RepairResult, resumeStored } from './repair.ts';
export { queueEvent, queueEventForAll } from './send.ts';
export { localAccess, openKind, postgresAccess, type StoreAccess, type StoredKind } from './store-access.ts';
