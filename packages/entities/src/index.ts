export { outsideTransaction } from '@synod/runtime/internal/postgres';
export { callerOf, withCaller } from '@synod/statechart/internal';
export { fromSql } from './api/from-sql.ts';
export type { HistoryRecord } from './api/history-types.ts';
export type { EntityListQuery, ListedEntity } from './api/list-types.ts';
export { type EntityProgress, progressOf, reportedProgress } from './api/progress.ts';
export { type EntityNotTaken, type EntityUndelivered, sendToEntity } from './api/send-to-entity.ts';
export type { EntitySnapshot } from './api/snapshot-types.ts';
export type { EntityTrouble, TroubleSummary } from './api/trouble-types.ts';
export type {
  Entities,
  EntitiesApi,
  EntitiesOptions,
  EntitiesStatus,
  Entity,
  EntityApi,
  EntityRequestOptions,
  EntityWriteOptions,
  KeptMessage,
} from './api/types.ts';
export { type SqlSender, sqlSender } from './client/sql-sender.ts';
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
export { entities } from './kind/entities.ts';
export { exportEntities, importEntities } from './transfer/index.ts';
