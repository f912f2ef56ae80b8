// Released names of `synod/runtime` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  StoredMachine,
} from './cells/stored-actors.ts';
export type {
  /** @deprecated Use `ClusterHandle`. */
  ClusterHandle as Cluster,
} from './cluster/cluster.ts';
export type {
  /** @deprecated Internal. */
  Registry,
} from './cluster/registry.ts';
export type {
  /** @deprecated Internal. */
  SplitBrainStrategy,
} from './cluster/split-brain.ts';
export type {
  /** @deprecated Internal. */
  Publication,
  /** @deprecated Internal. */
  Topics,
} from './cluster/topics.ts';
export type {
  /** @deprecated Internal. */
  Skew,
} from './faults/skewed-clock.ts';
export type {
  /** @deprecated Internal. */
  Instruments,
  /** @deprecated Internal. */
  SpanOfStep,
  /** @deprecated Internal. */
  Spans,
} from './instruments.ts';
export type {
  /** @deprecated Internal. */
  OverflowPolicy,
} from './mailbox.ts';
export {
  /** @deprecated Internal. */
  unpackText,
} from './msgpack-text.ts';
export type {
  /** @deprecated Internal. */
  RemoteSnapshot,
} from './remote.ts';
export type {
  /** @deprecated Internal. */
  SnapshotOptions,
} from './snapshot/service.ts';
export type {
  /** @deprecated Internal. */
  InFlight,
} from './snapshot/system-snapshot.ts';
export type {
  /** @deprecated Internal. */
  MemoryStorage,
  /** @deprecated Internal. */
  MemoryStorageOptions,
} from './storage/memory.ts';
export type {
  /** @deprecated Internal. */
  StorageCondition,
  /** @deprecated Internal. */
  TableChange,
  /** @deprecated Internal. */
  TableReader,
} from './storage/storage.ts';
export type {
  /** @deprecated Internal. */
  Directive,
} from './supervision.ts';
export type {
  /** @deprecated Internal. */
  WatchOptions,
} from './system.ts';
export type {
  /** @deprecated Internal. */
  BackoffOptions,
} from './transport/backoff.ts';
export type {
  /** @deprecated Internal. */
  BroadcastTransport,
  /** @deprecated Internal. */
  BroadcastTransportOptions,
} from './transport/broadcast.ts';
export type {
  /** @deprecated Internal. */
  MemoryNetworkOptions,
} from './transport/memory.ts';
export type {
  /** @deprecated Internal. */
  QueueLimits,
} from './transport/send-queue.ts';
export {
  /** @deprecated Internal. */
  checkSerialisable,
} from './transport/serialisable.ts';
export type {
  /** @deprecated Internal. */
  TransportStats,
} from './transport/stats.ts';
export type {
  /** @deprecated Internal. */
  AnyMessage,
  /** @deprecated Internal. */
  EventOf,
  /** @deprecated Internal. */
  InputOf,
  /** @deprecated Internal. */
  SpawnArguments,
} from './typing.ts';
