import { type Address, type HostInput, type Received, rulesFor } from '@synod/protocol';
import type { StoreReply, StoreRequest } from '../_shared/store/messages.ts';
import {
  checkAddresses,
  checkChoiceSetting,
  checkCountSettings,
  invalidSettingError,
} from '../_shared/store/settings.ts';
import { type ToCoordinator, type ToReplica, unwrittenRow, type VersionedRow } from './messages.ts';

const READS = ['writeBack', 'repair'] as const;

export interface QuorumSettings {
  /** R: how many replicas must answer a query. Default: a majority. */
  readonly r: number;
  /** W: how many replicas must have a value before its write returns. Default: a majority. */
  readonly w: number;
  /**
   * `writeBack` (default): a read returns once W replicas have its value. This is linearizable, and requires R + W > N.
   * `repair`: a read returns after the query, and updates stale replicas afterwards.
   */
  readonly reads: (typeof READS)[number];
  /** Milliseconds until silent replicas are asked again. Default 200. */
  readonly retryMs: number;
  /** Milliseconds until an operation without a quorum is given up. Default 1,000. */
  readonly timeoutMs: number;
  /** While this many requests are open, further ones are refused. Default 1,024. */
  readonly maxQueued: number;
}

/** The results of a query so far. */
export interface QueryResults {
  readonly tag: string;
  readonly answered: readonly Address[];
  readonly latest: VersionedRow;
  /** The replicas that are known to have `latest`. */
  readonly holders: readonly Address[];
}

export interface QueuedRequest {
  readonly client: Address;
  readonly request: StoreRequest;
}

export interface CoordinatorContext extends QuorumSettings, QueryResults {
  readonly self: Address;
  readonly replicas: readonly Address[];
  /** Durable. The incarnation number, so that replies from before a crash match no current tag. */
  readonly life: number;
  /** The number of operations started in this incarnation. */
  readonly operations: number;
  /**
   * Durable. The last timestamp that this coordinator chose.
   * A later query may miss an unfinished write, whose version must not be used again.
   */
  readonly timestamp: number;
  /** The open requests. The first is in progress. */
  readonly queue: readonly QueuedRequest[];
  /** Whether the operation has sent a new value to the replicas. */
  readonly isWriting: boolean;
  /** Reads that have returned, and that some replicas have yet to answer. */
  readonly repairs: readonly QueryResults[];
}

export interface CoordinatorInput extends HostInput<CoordinatorContext>, Partial<QuorumSettings> {
  /** All N replicas. */
  readonly replicas: readonly Address[];
}

export const { types, guard, act, delay } = rulesFor<{
  context: CoordinatorContext;
  event: Received<StoreRequest | ToCoordinator>;
  input: CoordinatorInput;
  message: ToReplica | StoreReply;
  emitted: never;
}>();

export const NO_OPERATION = { tag: '', answered: [], latest: unwrittenRow(''), holders: [], isWriting: false };

export function coordinatorContext(input: CoordinatorInput): CoordinatorContext {
  const { self, replicas, recovered } = input;
  checkAddresses(self, 'replicas', replicas);
  const n = replicas.length;
  const majority = Math.floor(n / 2) + 1;
  const {
    r = majority,
    w = majority,
    reads = 'writeBack',
    retryMs = 200,
    timeoutMs = 1_000,
    maxQueued = 1_024,
  } = input;
  checkCountSettings(self, { r, w }, n);
  checkCountSettings(self, { retryMs, timeoutMs, maxQueued });
  checkChoiceSetting(self, 'reads', reads, READS);
  if (reads === 'writeBack' && r + w <= n)
    throw invalidSettingError(
      self,
      'r',
      r,
      `at least ${n - w + 1}, so that r + w > ${n}, or accept stale reads with reads: "repair"`,
    );
  return {
    ...{ self, replicas, r, w, reads, retryMs, timeoutMs, maxQueued },
    ...{ life: (recovered?.life ?? 0) + 1, operations: 0, timestamp: recovered?.timestamp ?? 0 },
    ...{ queue: [], repairs: [], ...NO_OPERATION },
  };
}
