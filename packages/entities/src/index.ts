export { callerOf, withCaller } from '@synod/statechart/internal';
export type { EntityListQuery, ListedEntity } from './catalog/types.ts';
export type {
  DueQuery,
  DueRow,
  EntityRow,
  EntityStatus,
  EntityStore,
  EntitySummary,
  EntityTable,
  EntityWrite,
  SummaryQuery,
} from './contract/store.ts';
export * from './deprecated.ts';
export { entities } from './entities.ts';
export type { HistoryRecord } from './history/types.ts';
export { type EntityNotTaken, type EntityUndelivered, sendToEntity } from './send-to-entity.ts';
export type { EntitySnapshot } from './snapshot-types.ts';
export { exportEntities, importEntities } from './transfer/index.ts';
export type {
  Entities,
  EntitiesOptions,
  EntitiesStatus,
  Entity,
  EntityRequestOptions,
  EntityWriteOptions,
  KeptMessage,
} from './types.ts';
