import { compareLamport } from '@synod/clocks';
import * as v from 'valibot';
import { countSchema, key, value } from '../_shared/store/messages.ts';

/** `version` orders the writes of a key: a number, and the coordinator that chose it. */
const row = v.strictObject({ key, value, version: v.strictObject({ timestamp: countSchema, process: v.string() }) });

/** Names one operation of a coordinator. Answers repeat it. */
const tag = v.pipe(v.string(), v.maxLength(40));

/** Query: coordinator → all replicas (query phase). It asks for value and version of a key. */
export const query = v.strictObject({ type: v.literal('Query'), tag, key });

/** QueryReply: replica → coordinator (query phase). */
export const queryReply = v.strictObject({ type: v.literal('QueryReply'), tag, row });

/**
 * Propagate: coordinator → replicas (propagation phase, read repair).
 * The replica keeps the row unless it has a later version.
 */
export const propagate = v.strictObject({ type: v.literal('Propagate'), tag, row });

/** PropagateReply: replica → coordinator (propagation phase). It has this version, or a later one, on its disk. */
export const propagateReply = v.strictObject({ type: v.literal('PropagateReply'), tag });

export type VersionedRow = v.InferOutput<typeof row>;
export type ToReplica = v.InferOutput<typeof query | typeof propagate>;
export type ToCoordinator = v.InferOutput<typeof queryReply | typeof propagateReply>;

/** A key before its first write. */
export const unwrittenRow = (key: string): VersionedRow => ({
  key,
  value: null,
  version: { timestamp: 0, process: '' },
});

export const isLaterVersion = (one: VersionedRow, other: VersionedRow): boolean =>
  compareLamport(one.version, other.version) > 0;
