// For Synod's other packages. This entry is not published.

export { checkSerialisable } from '@synod/protocol/internal/host';
export { withoutAsyncContext } from './async-context.ts';
export type { Skew } from './faults/skewed-clock.ts';
export type { SpanOfStep, Spans } from './instruments.ts';
export { withDatesOf } from './msgpack-dates.ts';
export { unpackText } from './msgpack-text.ts';
export { RELEASE } from './release.ts';
export type { MemoryStorage } from './storage/memory.ts';
export type { StorageCondition, TableChange, TableReader } from './storage/storage.ts';
export { packShared, packValue, unpackValue } from './stored-values.ts';
export type { NodeIdentity } from './transport/identify.ts';
export type { MemoryNetworkOptions } from './transport/memory.ts';
export type { TransportStats } from './transport/stats.ts';
export type { EventOf, SpawnArguments } from './typing.ts';
