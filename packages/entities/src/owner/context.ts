import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { StrayMessage } from '@synod/runtime/internal/hosting';
import type { Successor } from '@synod/statechart/internal/host';
import type { EventObject } from 'xstate';
import type { ChangeLog } from '../changes/log.ts';
import type { EntityWrite } from '../contract/store.ts';
import type { EntityOperation, StoredSnapshots } from '../requests/requests.ts';
import type { KeptAnswer } from '../row/answers.ts';
import type { Outbox } from '../row/outbox.ts';
import type { EntityState } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedInbox } from '../table/batched-inbox.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import type { SpaceRules } from '../table/full-disk.ts';
import type { PartPacker } from '../values/part-packer.ts';
import type { CallLog } from './call-log.ts';
import type { HostProgress } from './host-progress.ts';
import type { ReceiverVersions } from './receiver-versions.ts';

/** Gives an entity access to the table and the requests of a named entity type on this instance. */
export interface EntityPeer {
  readonly instance: string;
  readonly table: BatchedTable;
  readonly version: number;
  readonly redact: readonly string[];
  readonly migrate: EntitySettings['migrate'];
  readonly shards: number;
  readonly receivers: ReceiverVersions;
  revalidate(): void;
  /** The highest version among the kind's hosts. */
  runningVersion(): Promise<number>;
  /** Call it when the hosts of any kind have changed their versions. */
  versionsChanged(): void;
  recountStranded(): void;
  request(id: string, operation: EntityOperation): Promise<StoredSnapshots>;
}

/** The settings and services that all entities of an owner share. */
export interface OwnerContext extends EntitySettings {
  readonly table: BatchedTable;
  readonly inbox?: BatchedInbox | undefined;
  /** By the name of the entities. */
  readonly peers: ReadonlyMap<string, EntityPeer>;
  readonly receivers: ReceiverVersions;
  ownership(): OwnershipTable;
  emit(id: string, event: EventObject): void;
  /** Set while the metrics count the calls that reach their `timeoutMs`. */
  onCallTimeout?: (() => void) | undefined;
  /** Set while the metrics count the failed calls of each actor, and the abandoned ones. */
  onCallFailure?: ((actor: string) => void) | undefined;
  onCallAbandoned?: (() => void) | undefined;
  /** Set while the metrics measure how late timers fire. */
  onTimer?: ((lateMs: number) => void) | undefined;
}

export type RowLocation = Pick<EntityWrite, 'id' | 'shard' | 'token'>;

/** The server of an entity, as the entity's parts see it. */
export interface EntityHost {
  readonly context: OwnerContext;
  /** The calls of promises that have outlived their machines. They are aborted when their shard leaves. */
  readonly detachedCalls: Set<{ readonly shard: number; abort(): void }>;
  readonly actions: { add(action: Promise<unknown>, label: string): void };
  readonly progress: HostProgress;
  readonly callLog: CallLog;
  serves(shard: number): boolean;
  tokenOf(shard: number): number | undefined;
  /** The time of day since which this instance has served a shard without a break. */
  servedSince(shard: number): number;
  readonly changes: ChangeLog;
  readonly unfit: { add(rowId: string, label: string): void };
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
  spaceRulesOf(rowId: string): SpaceRules;
  readonly lateEvents: { holdsBack(rowId: string, stray: StrayMessage): boolean };
  /**
   * Returns the receiver of the events for a machine that leaves memory.
   * `isInterrupted`: it has work in progress, which its next start may repeat.
   */
  successorOf(row: RowView, isInterrupted: boolean): Successor | undefined;
}

/** The owner's copy of a row, for code that does not change it. */
export interface RowView {
  readonly id: string;
  readonly location: RowLocation;
  readonly label: string;
  readonly host: EntityHost;
  readonly state: EntityState;
  readonly answers: readonly KeptAnswer[];
  readonly packer: PartPacker;
  /** The store's epoch and timeline when the row was loaded; see `LoadCheck`. */
  epoch: string | undefined;
  timeline: string | undefined;
  readonly historyBytes: number;
  /** Created for the first message. */
  readonly outbox: Outbox | undefined;
  /** Whether steps get records in the history. */
  readonly isRecording: boolean;
}
