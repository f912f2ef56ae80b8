// The exports that work in both Node and browsers.

export type { Migration } from '@synod/statechart/internal/host';
export type { Actor } from './actor.ts';
export type { ParkedActor } from './cells/cells.ts';
export { type Clock, systemClock, type Timer } from './clock.ts';
export type { ClusterEvent, ClusterHandle, JoinOptions, LeaveOptions, MemberEvent } from './cluster/cluster.ts';
export type { ClusterOptions } from './cluster/options.ts';
export type { SplitBrainOptions } from './cluster/split-brain.ts';
export { createSystem } from './create-system.ts';
export type { FaultyTransport, FaultyTransportOptions } from './faults/faulty-transport.ts';
export { createFaultyTransport } from './faults/faulty-transport.ts';
export type { SkewedClock } from './faults/skewed-clock.ts';
export { createSkewedClock } from './faults/skewed-clock.ts';
export type { Log, LogEntry } from './log.ts';
export type { MailboxOptions } from './mailbox.ts';
export { randomKey } from './random.ts';
export type { RemoteActor, RemoteNode } from './remote.ts';
export type { PeerRules } from './rules.ts';
export { decodeSnapshot, encodeSnapshot, type SystemSnapshot } from './snapshot/system-snapshot.ts';
export { createMemoryStorage, type MemoryStorage } from './storage/memory.ts';
export type { Storage, StorageTable } from './storage/storage.ts';
export type { Supervision } from './supervision.ts';
export type { AskOptions, ClusterSystem, ClusterSystemOptions, SpawnOptions, System, SystemOptions } from './system.ts';
export { type BroadcastTransport, createBroadcastTransport } from './transport/broadcast.ts';
export { createMemoryNetwork, type MemoryNetwork } from './transport/memory.ts';
export type { Transport, TransportEvents } from './transport/transport.ts';
export { createVirtualClock, type VirtualClock } from './virtual-clock.ts';
export type { Terminated } from './watches.ts';
