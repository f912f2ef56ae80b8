import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { EventObject } from 'xstate';
import type { BatchedTable } from '../batched-table.ts';
import type { EntityOperation, NumberedRequest, StoredSnapshots } from '../requests.ts';
import type { RecordedChange } from '../row/recording.ts';
import type { EntityState, OutboxMessage } from '../row/state.ts';
import type { EntitySettings } from '../settings.ts';

/** Gives an entity access to the table and the requests of a named entity type on this instance. */
export interface EntityPeer {
  readonly table: BatchedTable;
  readonly version: number;
  revalidate(): void;
  request(id: string, operation: EntityOperation): Promise<StoredSnapshots>;
}

/** The settings and services that all entities of an owner share. */
export interface OwnerContext extends EntitySettings {
  readonly table: BatchedTable;
  /** By the name of the entities. */
  readonly peers: ReadonlyMap<string, EntityPeer>;
  ownership(): OwnershipTable;
  emit(id: string, event: EventObject): void;
}

/** The data with which a stored step is taken back. */
export interface StepUndo {
  readonly token: number;
  readonly before: EntityState;
  /** The request that the step has recorded, and the message that it has removed. */
  readonly request: NumberedRequest | undefined;
  readonly undelivered: OutboxMessage | undefined;
  /** The record of the failure. It gets its error just after the undo has begun. */
  reason: RecordedChange | undefined;
}

/** The server of an entity, as the entity's parts see it. */
export interface EntityHost {
  readonly context: OwnerContext;
  /** The undos that are not stored yet, by row id. */
  readonly undos: Map<string, StepUndo>;
  /** Whether new promises of a shard are left to its next owner. */
  isLeaving(shard: number): boolean;
  /** Returns an id that no instance has used. */
  nextId(): string;
  /** Makes sure that the store is scanned for rows with this `wakeAt`. */
  wakeBy(time: number | null): void;
  /** Checks all cached rows, and scans for due ones. Call it when the store may have lost writes. */
  revalidate(): void;
  /** Whether a caller may still wait for the answer to a request. */
  mayRepeat(caller: string, sequence: number): boolean;
  /** Whether a write of a row that is not stored yet may name a page. */
  mayNamePage(rowId: string, pageId: string): boolean;
  /** Whether the last write of a row has failed for lack of space. */
  isFullFor(rowId: string): boolean;
}
