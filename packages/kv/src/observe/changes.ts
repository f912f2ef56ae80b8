import { ComparisonChanges } from '@synod/replicated/internal/comparison';
import type { Clock } from '@synod/runtime';
import type { StorageCondition } from '@synod/runtime/internal';
import { describeComparison, type KvComparison } from '../compare/comparison.ts';
import type { KvQuota } from '../quota.ts';
import type { ShardStatus } from '../shards/status.ts';
import type { KvStatus } from '../status.ts';
import type { KvLog, KvLogEntry } from './log.ts';
import { shardsOf } from './shards.ts';

/** For how long a new leader counts as recent, in milliseconds. */
const RECENT_MS = 600_000;

/** A node's statistics on a shard's elections and membership changes. */
export interface ShardHistory {
  readonly shard: number;
  /** Terms that began since the node first knew a leader. */
  readonly elections: number;
  /** The number of leader changes that the node has seen. */
  readonly leaderChanges: number;
  /** The leader changes in the last ten minutes. */
  readonly recentLeaderChanges: number;
  /** For how long the shard has had learners or has been moving; 0 if neither. */
  readonly changingMs: number;
}

interface Remembered {
  last: ShardStatus | undefined;
  /** The term of the last known leader; 0 before the first. */
  ledTerm: number;
  elections: number;
  leaderChanges: number;
  recent: number[];
  changingSince: number | undefined;
}

/** Compares each status of a node with the one before: counts what has changed, and logs it. */
export class StatusChangeTracker {
  readonly #clock: Clock;
  readonly #log: KvLog;
  readonly #shards = new Map<number, Remembered>();
  readonly #comparisons = new ComparisonChanges();
  #disk: StorageCondition['state'] = 'ready';

  constructor(clock: Clock, log: KvLog) {
    this.#clock = clock;
    this.#log = log;
  }

  see(status: KvStatus): void {
    const shards = shardsOf(status);
    for (const now of shards) {
      const shard = shards.length > 1 ? now.shard : undefined;
      for (const entry of this.#seeShard(now)) this.#log({ ...entry, shard });
    }
    for (const comparison of status.comparisons ?? []) {
      const entry = this.#seeComparison(comparison);
      if (entry) this.#log({ ...entry, shard: shards.length > 1 ? comparison.shard : undefined });
    }
    if (status.disk.state !== this.#disk) this.#log(ofDisk(status.disk));
    this.#disk = status.disk.state;
  }

  get histories(): ShardHistory[] {
    const now = this.#clock.now();
    return Array.from(this.#shards, ([shard, { elections, leaderChanges, recent, changingSince = now }]) => ({
      shard,
      elections,
      leaderChanges,
      recentLeaderChanges: recent.filter((at) => at > now - RECENT_MS).length,
      changingMs: Math.round(now - changingSince),
    }));
  }

  #seeComparison(comparison: KvComparison): KvLogEntry | undefined {
    const code = this.#comparisons.see(comparison);
    if (code === 'REPLICAS_EQUAL') return { level: 'info', code, text: `${describeComparison(comparison)}.` };
    return code && { level: 'error', code, text: `${describeComparison(comparison)}. Run "synod doctor".` };
  }

  #seeShard(now: ShardStatus): KvLogEntry[] {
    const at = this.#clock.now();
    const known = this.#shards.get(now.shard) ?? nothingYet();
    this.#shards.set(now.shard, known);
    const { last, ledTerm } = known;
    if (last && ledTerm > 0) known.elections += Math.max(0, now.term - last.term);
    if (now.leader !== null && now.term > ledTerm) {
      known.ledTerm = now.term;
      if (ledTerm > 0) {
        known.leaderChanges++;
        known.recent = [...known.recent.filter((each) => each > at - RECENT_MS), at];
      }
    }
    const isChanging = now.learners.length > 0 || now.target !== null;
    known.changingSince = isChanging ? (known.changingSince ?? at) : undefined;
    known.last = now;
    return [ofLeader(last, now), ofMembers(last, now)].filter((entry) => entry !== undefined);
  }
}

const nothingYet = (): Remembered => ({
  last: undefined,
  ledTerm: 0,
  elections: 0,
  leaderChanges: 0,
  recent: [],
  changingSince: undefined,
});

function ofLeader(last: ShardStatus | undefined, { leader, term }: ShardStatus): KvLogEntry | undefined {
  if (leader !== null) {
    if (leader === last?.leader && term === last.term) return undefined;
    return { level: 'info', code: 'LEADER_CHANGED', text: `${leader} leads in term ${term}.` };
  }
  if (!last?.leader) return undefined;
  return { level: 'warning', code: 'LEADER_LOST', text: `${last.leader} no longer leads, and no leader is known.` };
}

const membersText = ({ nodes, learners }: ShardStatus): string =>
  `Voters: ${nodes.join(', ') || 'none'}.${learners.length > 0 ? ` Learners: ${learners.join(', ')}.` : ''}`;

function ofMembers(last: ShardStatus | undefined, now: ShardStatus): KvLogEntry | undefined {
  if (!last?.nodes.length || membersText(last) === membersText(now)) return undefined;
  return { level: 'info', code: 'MEMBERS_CHANGED', text: membersText(now) };
}

function ofDisk(disk: StorageCondition): KvLogEntry {
  if (disk.state === 'ready') return { level: 'info', code: 'DISK_READY', text: 'The disk works and has room again.' };
  return disk.state === 'full'
    ? { level: 'error', code: 'DISK_FULL', text: `The disk is full; free some space for ${disk.where}.` }
    : { level: 'error', code: 'DISK_FAILED', text: `The disk fails (${disk.reason}); check ${disk.where}.` };
}

export const QUOTA_LOG_ENTRIES: Readonly<Record<KvQuota, KvLogEntry>> = {
  free: { level: 'info', code: 'QUOTA_FREE', text: 'The store is well below its quota again.' },
  low: { level: 'warning', code: 'QUOTA_LOW', text: 'The store is near its quota; delete keys, or raise the quota.' },
  reached: {
    level: 'error',
    code: 'QUOTA_REACHED',
    text: 'The store has reached its quota and takes only deletes; delete keys, or raise the quota.',
  },
};

export const IDENTITY_REFUSED: KvLogEntry = {
  level: 'warning',
  code: 'IDENTITY_REFUSED',
  text: 'The disk is older than what the other nodes remember of it. The node votes again once it has all data.',
};
