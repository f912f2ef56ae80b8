import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import * as v from 'valibot';
import { countSchema } from '../schemas.ts';
import type { KvState } from '../state.ts';
import { transactionIdSchema } from './commands.ts';

/** A coordinator or participant, as state and context of its chart; or a command of the store that waits for locks. */
export const shardRecord = v.strictObject({
  role: v.picklist(['coordinator', 'participant', 'command']),
  id: transactionIdSchema,
  /** The log index at which the record was created. */
  since: countSchema,
  value: v.string(),
  context: v.unknown(),
  /** `index` is the log index at which the timer was set. The shard's leader measures the time. */
  timer: v.nullable(v.strictObject({ event: v.string(), delayMs: countSchema, index: countSchema })),
  bytes: countSchema,
});
export type ShardRecord = Readonly<v.InferOutput<typeof shardRecord>>;
export type RecordRole = ShardRecord['role'];

export interface ShardState {
  readonly kv: KvState;
  readonly records: ImmutableMap<string, ShardRecord>;
  /** The records that hold locks or wait for them, the oldest first. */
  readonly queue: readonly ShardRecord[];
  /** The size of the records in the queue, whose writes are still to come. Other records do not count in the quota. */
  readonly bytes: number;
}

export const recordNameOf = ({ role, id }: Pick<ShardRecord, 'role' | 'id'>): string => `${role} ${id}`;

/** Identifies a record's timer in a `timeout` command. */
export const recordTimerIdOf = (record: ShardRecord): [string, number] => [
  recordNameOf(record),
  record.timer?.index ?? 0,
];

const isQueued = ({ value }: ShardRecord): boolean => value === 'waiting' || value === 'prepared';

const queuedBytes = (record: ShardRecord | undefined): number => (record && isQueued(record) ? record.bytes : 0);

/** Builds a shard's state from its store and its transaction records. */
export const shardStateOf = (kv: KvState, records: readonly ShardRecord[] = []): ShardState => ({
  kv,
  records: immutableMap(records.map((record) => [recordNameOf(record), record])),
  queue: records.filter(isQueued).sort((a, b) => a.since - b.since),
  bytes: records.reduce((sum, record) => sum + queuedBytes(record), 0),
});

/** Writes a record, or deletes it. */
export function withRecord(state: ShardState, name: string, fields?: Omit<ShardRecord, 'bytes'>): ShardState {
  const before = state.records.get(name);
  if (!before && !fields) return state;
  const record = fields && { ...fields, bytes: JSON.stringify(fields.context).length };
  const queued = record && isQueued(record) ? [record] : [];
  let { queue } = state;
  if (before && isQueued(before)) queue = queue.flatMap((each) => (each === before ? queued : each));
  else if (queued.length > 0) queue = [...queue, ...queued];
  return {
    ...state,
    records: record ? state.records.set(name, record) : state.records.delete(name),
    queue,
    bytes: state.bytes + queuedBytes(record) - queuedBytes(before),
  };
}

/** The size of a batch of records, and each record's overhead, in characters. */
const BATCH_UNITS = 262_144;
const RECORD_UNITS = 256;

/**
 * Splits records into batches so that each batch, or the output of its records, fits into one message. An oversized
 * record forms a batch alone.
 */
export function batchShardRecords(records: Iterable<ShardRecord>): ShardRecord[][] {
  const batches: ShardRecord[][] = [];
  let units = BATCH_UNITS;
  for (const record of records) {
    const size = record.bytes + RECORD_UNITS;
    if (units + size > BATCH_UNITS) {
      batches.push([]);
      units = 0;
    }
    batches.at(-1)?.push(record);
    units += size;
  }
  return batches;
}
