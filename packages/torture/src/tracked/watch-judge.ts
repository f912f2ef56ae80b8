import { shardsOfKeys } from '@synod/kv';
import { type HistoryRecordOf, recordsOfType, type TortureHistory } from '../history.ts';
import { type ChangeIndex, describeChange, type TrackedChange } from './change-index.ts';
import { formatSeconds, matchesFilter, type WatchRecord } from './records.ts';

/** Longest delay of a change while a majority is up. It exceeds the 45 s after which a client leaves a silent node. */
export const MAX_WATCH_DELAY_MS = 60_000;

/** The client's defaults: the time in which a new watch must connect, and the time for one attempt. */
const CONNECT_MS = 10_000;
const ATTEMPT_MS = 3_000;

/** Whether a change comes before or after the start of a watch; undefined if the history allows both. */
type SideOfStart = (change: TrackedChange) => 'before' | 'after' | undefined;

/** Checks that a watch delivered each change once, in order and in time, and did not end without cause. */
export class WatchJudge {
  /** The longest delay of a delivered change so far, counting only the time in which a majority was up. */
  longestDelayMs = 0;
  readonly #index: ChangeIndex;
  readonly #changes: readonly TrackedChange[];
  readonly #shards: ReadonlyMap<string, number>;
  readonly #faults: readonly HistoryRecordOf<'fault'>[];
  /** The requests that a node has answered. */
  readonly #answered: readonly { readonly invokedAt: number; readonly returnedAt: number }[];
  /** The time spans without a majority. */
  readonly #outages: readonly { readonly from: number; readonly to: number }[];

  constructor(index: ChangeIndex, history: TortureHistory) {
    const { options, lengthMs } = history.header;
    const shardOf = shardsOfKeys(options.shards ?? 1);
    this.#index = index;
    this.#changes = [...index.byKey.values()].flatMap((changes) => [...changes.values()]);
    this.#shards = new Map([...index.byKey.keys()].map((key) => [key, shardOf(key)]));
    this.#faults = recordsOfType(history, 'fault');
    const writes = recordsOfType(history, 'write').filter(({ outcome }) => outcome === 'done');
    this.#answered = [...writes, ...recordsOfType(history, 'snapshot')];
    this.#outages = recordsOfType(history, 'majority').flatMap(({ at, up }, place, all) =>
      up ? [] : { from: at, to: all[place + 1]?.at ?? lengthMs },
    );
  }

  /** Returns the watch's first violation, if any. The change index must already have accepted all its changes. */
  problem(watch: WatchRecord): string | undefined {
    const sideOf = watch.read ? this.#sidesOfRead(watch.read) : this.#sidesOfFirstChanges(watch);
    const delivered = new Set<TrackedChange>();
    const lastOfShard = new Map<number | undefined, TrackedChange>();
    for (const [key, value, revision, at] of watch.changes) {
      const change = this.#index.find(key, value) as TrackedChange;
      const last = lastOfShard.get(this.#shards.get(key));
      const delay = this.#delay(watch, change, at);
      const problem = (how: string) => `delivered ${describeChange(change)} ${how}`;
      if (!matchesFilter(watch.filter, key)) return problem('from outside its filter');
      if (delivered.has(change)) return problem('twice');
      if (sideOf(change) === 'before') return problem('from before its start');
      if (last && revision < Number(last.revision)) return problem(`after ${describeChange(last)}`);
      if (delay > MAX_WATCH_DELAY_MS) return problem(`${formatSeconds(delay)} late`);
      this.longestDelayMs = Math.max(this.longestDelayMs, delay);
      delivered.add(change);
      lastOfShard.set(this.#shards.get(key), change);
    }
    const possiblyMissed = this.#changes.filter(
      (change) =>
        change.earliest <= watch.endedAt &&
        change.latest >= (watch.read?.invokedAt ?? 0) &&
        matchesFilter(watch.filter, change.key) &&
        !delivered.has(change) &&
        sideOf(change) !== 'before',
    );
    const missed = possiblyMissed.filter((change) => change.latest < Infinity && sideOf(change) === 'after');
    for (const change of missed) {
      const last = lastOfShard.get(this.#shards.get(change.key));
      if (last && precedes(change, last)) return `skipped ${describeChange(change)}`;
      if (this.#delay(watch, change, watch.endedAt) > MAX_WATCH_DELAY_MS)
        return `never delivered ${describeChange(change)}, done by ${formatSeconds(change.latest)}`;
    }
    if (watch.outcome === 'closed') return undefined;
    if (watch.outcome === 'silent') return 'stayed silent after all faults had ended';
    if (watch.error === 'KV_UNREACHABLE' && this.#foundNoNode(watch)) return undefined;
    if (watch.error !== 'KV_COMPACTED') return `ended with ${watch.error}`;
    const objection = this.#objectionToCompaction(watch, missed, possiblyMissed.length > 0);
    return objection && `ended with KV_COMPACTED, although ${objection}`;
  }

  /** Whether the watch began during a fault, and no node answered any other client either until it gave up. */
  #foundNoNode({ invokedAt, resumedAt: from = invokedAt, endedAt }: WatchRecord): boolean {
    const hasFault = this.#faults.some(({ at, until = Infinity }) => at <= endedAt && until >= from);
    const hasAnswer = this.#answered.some(
      (each) => each.invokedAt >= from + ATTEMPT_MS && each.returnedAt <= endedAt - ATTEMPT_MS,
    );
    return endedAt - from >= CONNECT_MS && hasFault && !hasAnswer;
  }

  /**
   * Returns proof, if any, that `KV_COMPACTED` was unjustified. It is accepted by default, because restarts and
   * snapshots discard changes at times that clients cannot see.
   */
  #objectionToCompaction(watch: WatchRecord, missed: readonly TrackedChange[], mayHaveMissed: boolean) {
    // This does not apply to a prefix watch: without its past changes, a node cannot rule out that a key was created
    // and deleted.
    if ('key' in watch.filter && !mayHaveMissed) return 'its key had not changed';
    for (const { node, changes } of missed.length > 0 ? (watch.probes ?? []) : []) {
      const served = new Set(changes.map(([key, value]) => this.#index.find(key, value)));
      if (missed.every((change) => served.has(change))) return `${node} still had the changes that it missed`;
    }
    // The revision can be very old, and the key may have changed between the get and the watch.
    if (watch.from === 'revision' && watch.changes.length === 0) return undefined;
    const since = watch.endedAt - MAX_WATCH_DELAY_MS;
    const hadFault = this.#faults.some(({ at, until = Infinity }) => at <= watch.endedAt && until >= since);
    return hadFault ? undefined : 'there was no fault in the minute before';
  }

  #sidesOfRead({ entries, invokedAt, returnedAt }: NonNullable<WatchRecord['read']>): SideOfStart {
    const revisions = new Map(entries.map(([key, , revision]) => [key, revision]));
    return ({ key, value, revision, earliest }) => {
      const shown = revisions.get(key);
      if (shown === undefined) {
        // An absent key was either not yet put, or already deleted.
        if (this.#index.deletableFrom(key) > returnedAt) return 'after';
        return (this.#index.firstPut(key)?.latest ?? Infinity) < invokedAt ? 'before' : undefined;
      }
      if (value === null || earliest > returnedAt) return 'after';
      if (revision === undefined) return undefined;
      return revision > shown ? 'after' : 'before';
    };
  }

  /** A watch "from now on" starts when it connects, which only its first changes reveal. */
  #sidesOfFirstChanges({ changes }: WatchRecord): SideOfStart {
    const connectedBy = changes[0]?.[3] ?? Infinity;
    const firsts = new Map(changes.toReversed().map(([key, , revision]) => [this.#shards.get(key), revision]));
    return ({ key, revision, earliest }) => {
      if (earliest > connectedBy) return 'after';
      const first = firsts.get(this.#shards.get(key));
      if (first === undefined || revision === undefined) return undefined;
      return revision >= first ? 'after' : undefined;
    };
  }

  #delay(watch: WatchRecord, change: TrackedChange, until: number): number {
    const since = Math.max(change.latest, watch.invokedAt);
    let delay = until - since;
    for (const { from, to } of this.#outages) delay -= Math.max(0, Math.min(to, until) - Math.max(from, since));
    return delay;
  }
}

/**
 * Whether `a` is certainly before `b` in the log of their shard.
 * Times prove nothing for a put, which may be a late part of a transaction.
 */
const precedes = (a: TrackedChange, b: TrackedChange): boolean =>
  a.revision === undefined ? a.value === null && a.latest < b.earliest : a.revision < Number(b.revision);
