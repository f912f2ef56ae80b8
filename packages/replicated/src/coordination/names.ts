import { type Map as ImmutableMap, Map as immutableMap, OrderedMap } from 'immutable';
import * as v from 'valibot';
import type { RecoveryRules } from '../recovery/found-group.ts';
import { MAX_NAME_LENGTH } from './limits.ts';
import { storedLeaseMs } from './old-data.ts';

// The replicated state behind elections and locks. It uses no clock: changes of `token` and `renewal` show contenders
// that the holder is alive, like the record version number in DynamoDB's lock client.

/** The current holder of a name. */
export interface LeaseRecord {
  /** Unique for each attempt to acquire a name. */
  readonly holder: string;
  readonly node: string;
  /** The length of the lease, if it is known. */
  readonly leaseMs: number | null;
  /** Fencing token (Chubby's sequencer). Increases with each new holder of any name. */
  readonly token: number;
  /** The number of renewals so far. */
  readonly renewal: number;
}

/** A completed run of a job. */
export interface JobRun {
  readonly number: number;
  /** End time in milliseconds since 1970, by the wall clock of the job's node. Apps schedule jobs by that clock too. */
  readonly at: number;
}

export interface LeaseTable {
  /** The counter from which tokens and run numbers are taken. */
  readonly count: number;
  readonly held: ImmutableMap<string, LeaseRecord>;
  /** The last run of each job; the earliest first. */
  readonly runs: OrderedMap<string, JobRun>;
}

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** The limit is twice that of a user's name, to allow for a prefix such as `lock/`. */
const name = v.pipe(v.string(), v.minLength(1), v.maxLength(2 * MAX_NAME_LENGTH));
const time = v.pipe(v.number(), v.finite());
const leaseMs = v.exactOptional(v.nullable(v.pipe(v.number(), v.gtValue(0))));
const run = v.strictObject({ number: count, at: time });
const seen = v.strictObject({ token: count, renewal: count });

export const leaseCommand = v.variant('type', [
  /**
   * `over`: the lease that the sender has seen unrenewed for its full duration, and may therefore replace.
   * `since`: skip the acquisition if a run with a higher number ended at this time or later.
   */
  v.strictObject({
    ...{ type: v.literal('acquire'), name, holder: v.string(), node: v.string(), leaseMs },
    ...{ over: v.nullable(seen), since: v.nullable(run) },
  }),
  v.strictObject({ type: v.literal('renew'), name, token: count }),
  /** `done` is the time at which the job ended, if no other node needs to run it. */
  v.strictObject({ type: v.literal('release'), name, token: count, done: v.nullable(time) }),
]);
export type LeaseCommand = v.InferOutput<typeof leaseCommand>;

export type LeaseAnswer =
  | ({ readonly type: 'granted' | 'held' } & LeaseRecord)
  /** The job was done. */
  | { readonly type: 'done'; readonly run: number }
  | ({ readonly type: 'renewed' } & LeaseRecord)
  | { readonly type: 'released'; readonly run: number | null }
  /** The token is not, or no longer, the holder's. */
  | { readonly type: 'lost' };

type Command<T extends LeaseCommand['type']> = Extract<LeaseCommand, { type: T }>;

/** Maximum number of jobs whose last run is remembered. */
export const MAX_RUNS = 10_000;

function acquire(state: LeaseTable, command: Command<'acquire'>): [LeaseTable, LeaseAnswer] {
  const { name, holder, node, over, since } = command;
  const run = state.runs.get(name);
  if (since && run && run.number > since.number && run.at >= since.at)
    return [state, { type: 'done', run: run.number }];
  const current = state.held.get(name);
  // A retry of the holder's own request renews the lease, because the holder counts from the attempt that was answered.
  if (current?.holder === holder) return renewed(state, name, current, 'granted');
  const isOver = over !== null && current?.token === over.token && current.renewal === over.renewal;
  if (current && !isOver) return [state, { type: 'held', ...current }];
  const holding = { holder, node, leaseMs: storedLeaseMs(command), token: state.count + 1, renewal: 0 };
  return [
    { ...state, count: holding.token, held: state.held.set(name, holding) },
    { type: 'granted', ...holding },
  ];
}

function renewed(
  state: LeaseTable,
  name: string,
  current: LeaseRecord,
  type: 'granted' | 'renewed',
): [LeaseTable, LeaseAnswer] {
  const holding = { ...current, renewal: current.renewal + 1 };
  return [
    { ...state, held: state.held.set(name, holding) },
    { type, ...holding },
  ];
}

function release(state: LeaseTable, { name, done }: Command<'release'>): [LeaseTable, LeaseAnswer] {
  const held = state.held.delete(name);
  if (done === null)
    return [
      { ...state, held },
      { type: 'released', run: null },
    ];
  const number = state.count + 1;
  // Delete first, so that the name moves to the end of the ordered map.
  const runs = state.runs.delete(name).set(name, { number, at: done });
  const kept = runs.size > MAX_RUNS ? runs.delete(runs.keySeq().first() as string) : runs;
  return [
    { count: number, held, runs: kept },
    { type: 'released', run: number },
  ];
}

function apply(state: LeaseTable, command: LeaseCommand): [LeaseTable, LeaseAnswer] {
  if (command.type === 'acquire') return acquire(state, command);
  const current = state.held.get(command.name);
  if (current?.token !== command.token) return [state, { type: 'lost' }];
  return command.type === 'renew' ? renewed(state, command.name, current, 'renewed') : release(state, command);
}

const savedPart = v.strictObject({
  count,
  held: v.array(
    v.strictTuple([
      name,
      v.strictObject({ holder: v.string(), node: v.string(), leaseMs, token: count, renewal: count }),
    ]),
  ),
  runs: v.array(v.strictTuple([name, run])),
});
type SavedPart = v.InferOutput<typeof savedPart>;

/** The number of names per snapshot part. */
const PART = 256;

function* save({ count, held, runs }: LeaseTable): Generator<SavedPart> {
  const holdings = [...held];
  const last = [...runs];
  for (let at = 0; at === 0 || at < Math.max(holdings.length, last.length); at += PART)
    yield { count, held: holdings.slice(at, at + PART), runs: last.slice(at, at + PART) };
}

function restore(parts: readonly unknown[]): LeaseTable {
  const saved = parts as readonly SavedPart[];
  return {
    count: saved[0]?.count ?? 0,
    held: immutableMap(saved.flatMap(({ held }) => held)).map((lease) => ({ ...lease, leaseMs: storedLeaseMs(lease) })),
    runs: OrderedMap(saved.flatMap(({ runs }) => runs)),
  };
}

/** The replicated state machine that records the holder of each name. */
export const leaseTableMachine = {
  initial: { count: 0, held: immutableMap<string, LeaseRecord>(), runs: OrderedMap<string, JobRun>() } as LeaseTable,
  apply,
  command: leaseCommand,
  bytes: (command: LeaseCommand): number => 128 + command.name.length,
  /** Renewals and releases are accepted even when disks are full. */
  isRemoval: ({ type }: LeaseCommand): boolean => type !== 'acquire',
  snapshots: { save, restore, part: savedPart },
};

/** Stored leases stay until they expire, because their holders may have run until a moment ago. */
const recovery: RecoveryRules<LeaseTable> = {
  adapt: (table, { tokensAbove }) => ({ ...table, count: Math.max(table.count, tokensAbove) }),
};

/** The options with which `coordinate` starts its Raft group. */
export const leaseTableGroup = { stateMachine: leaseTableMachine, recovery };
