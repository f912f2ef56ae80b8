import type { Operation } from '@synod/checker/history';
import { linesOf } from '@synod/files/internal';
import { FILE_LIMITS, formatOf } from '@synod/files/internal/text';
import { MAX_SHARDS } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import { countSchema, timeSchema, trackedRecords } from './tracked/records.ts';

// The file of a run: a header, then a record per line. All times are milliseconds after the start.
// A `failed` operation had no effect. An `unknown` one may take effect at any later time, or never.
// A value such as `c1.7+20000` stands for 20,000 characters that begin with it.

const key = v.string();
/**
 * The revision that a conditional write expects, and the key's value at that revision. 0 and null expect an absent
 * key.
 */
const condition = { revision: countSchema, expected: v.nullable(v.string()) };

const input = v.variant('type', [
  v.strictObject({ type: v.literal('get'), key }),
  v.strictObject({ type: v.literal('put'), key, value: v.string() }),
  v.strictObject({ type: v.literal('cas'), key, ...condition, value: v.string() }),
  v.strictObject({ type: v.literal('delete'), key }),
  v.strictObject({ type: v.literal('cad'), key, ...condition }),
]);
/** A client's request. `cas` and `cad` are a conditional put and a conditional delete. */
export type OperationInput = v.InferOutput<typeof input>;

const output = v.variant('type', [
  v.strictObject({ type: v.literal('value'), value: v.string(), revision: countSchema }),
  v.strictObject({ type: v.literal('absent') }),
  v.strictObject({ type: v.literal('written'), revision: countSchema, created: v.boolean() }),
  v.strictObject({ type: v.literal('deleted'), revision: countSchema }),
  /** The condition did not hold; `revision` is the key's present one. */
  v.strictObject({ type: v.literal('mismatch'), revision: countSchema }),
]);
export type OperationOutput = v.InferOutput<typeof output>;

const operation = v.strictObject({
  type: v.literal('operation'),
  client: v.string(),
  operation: countSchema,
  input,
  invokedAt: timeSchema,
  /** Missing if the outcome is unknown. */
  returnedAt: v.exactOptional(timeSchema),
  outcome: v.picklist(['returned', 'failed', 'unknown']),
  output: v.exactOptional(output),
  /** The error code, if the operation did not return. */
  error: v.exactOptional(v.string()),
});
export type RecordedOperation = Operation & v.InferOutput<typeof operation>;

const fault = v.strictObject({
  type: v.literal('fault'),
  kind: v.string(),
  what: v.string(),
  at: timeSchema,
  /** Missing if the fault was still active at the end of the run. */
  until: v.exactOptional(timeSchema),
});

/** A transaction that moves money and writes a receipt. `mismatch`: an account had changed since the client read it. */
const transfer = v.strictObject({
  type: v.literal('transfer'),
  client: v.string(),
  receipt: v.string(),
  from: countSchema,
  to: countSchema,
  amount: v.number(),
  invokedAt: timeSchema,
  returnedAt: v.exactOptional(timeSchema),
  outcome: v.picklist(['done', 'mismatch', 'failed', 'unknown']),
  error: v.exactOptional(v.string()),
});

/** A read of all accounts at once; a missing account is null. Backups and the final reads also include the receipts. */
const audit = v.strictObject({
  type: v.literal('audit'),
  client: v.string(),
  by: v.picklist(['transaction', 'list', 'backup']),
  invokedAt: timeSchema,
  returnedAt: timeSchema,
  balances: v.array(v.nullable(v.number())),
  receipts: v.exactOptional(v.array(v.string())),
});

const record = v.variant('type', [
  operation,
  fault,
  transfer,
  audit,
  ...trackedRecords,
  /** The move of a shard has ended. */
  v.strictObject({ type: v.literal('move'), shard: countSchema, from: v.string(), to: v.string(), at: timeSchema }),
  /** The nodes have compared the replicas of a shard. `isFinal`: after all faults had ended. */
  v.strictObject({
    type: v.literal('comparison'),
    at: timeSchema,
    isFinal: v.boolean(),
    shard: countSchema,
    index: countSchema,
    groups: v.array(v.array(v.string())),
    notCompared: v.array(
      v.strictObject({ node: v.string(), reason: v.picklist(['unsupported', 'no-answer', 'behind']) }),
    ),
  }),
  /** A connected majority of nodes was lost or regained. */
  v.strictObject({ type: v.literal('majority'), at: timeSchema, up: v.boolean() }),
  /** A violation that the operations do not show, such as the crash of a node. */
  v.strictObject({ type: v.literal('problem'), at: timeSchema, text: v.string() }),
]);
export type HistoryRecord = v.InferOutput<typeof record>;
export type HistoryRecordOf<T extends HistoryRecord['type']> = Extract<HistoryRecord, { type: T }>;

const header = v.strictObject({
  format: v.literal('synod-torture'),
  /** Version 2 adds the records of the tracked keys. */
  version: v.picklist([1, 2]),
  store: v.literal('kv'),
  seed: countSchema,
  options: v.strictObject({
    nodes: countSchema,
    clients: countSchema,
    seconds: timeSchema,
    faults: v.array(v.string()),
    shards: v.exactOptional(v.pipe(countSchema, v.minValue(1), v.maxValue(MAX_SHARDS))),
  }),
  /** How long the clients ran, in milliseconds. */
  lengthMs: timeSchema,
  /** The time by which all faults had been undone. */
  healedAt: v.exactOptional(timeSchema),
  /** False if Ctrl-C ended the run. */
  isComplete: v.boolean(),
});
export type HistoryHeader = v.InferOutput<typeof header>;

export interface TortureHistory {
  readonly header: HistoryHeader;
  readonly records: readonly HistoryRecord[];
}

export const recordsOfType = <T extends HistoryRecord['type']>(
  { records }: TortureHistory,
  type: T,
): HistoryRecordOf<T>[] => records.filter((each): each is HistoryRecordOf<T> => each.type === type);

export const encodeHistory = ({ header: first, records }: TortureHistory): string =>
  [first, ...records].map((line) => `${JSON.stringify(line)}\n`).join('');

/** @throws SynodError `HISTORY_INVALID`, `FILE_UNREADABLE`. */
export const readHistory = (path: string): TortureHistory => parseHistory(linesOf(path, FILE_LIMITS.run), path);

/** @throws SynodError `HISTORY_INVALID`. */
export function parseHistory(lines: Iterable<string>, path: string): TortureHistory {
  let first: HistoryHeader | undefined;
  const records: HistoryRecord[] = [];
  let number = 0;
  for (const line of lines) {
    number++;
    if (line.trim() === '') continue;
    if (first) records.push(parsed(record, line, path, number));
    else first = parsed(header, line, path, number);
  }
  if (first) return { header: first, records };
  throw new SynodError('HISTORY_INVALID', `${path} is empty; give a file that synod torture kv has written.`);
}

function parsed<T>(schema: v.GenericSchema<unknown, T>, line: string, path: string, number: number): T {
  const result = v.safeParse(schema, json(line));
  if (result.success) return result.output;
  const format = number === 1 ? formatOf(line) : undefined;
  if (format && format.name !== 'history')
    throw new SynodError('HISTORY_INVALID', `${path} is a ${format.name}, not a history; ${format.use}.`);
  const why = describeIssues(result.issues.map(({ message }) => ({ message })));
  throw new SynodError(
    'HISTORY_INVALID',
    `Line ${number} of ${path} is invalid (${why}); give a file that synod torture kv of this version has written.`,
  );
}

function json(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
