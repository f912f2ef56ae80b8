import type { NetworkFaults } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { MemberStatusCounts } from './managed-cluster.ts';
import type { MutexAlgorithm } from './mutex-algorithms.ts';

// Messages between a launcher and its worker processes, over the IPC channel of `fork`.
// Each worker process hosts many members.

/** The configuration that all members of a worker share. */
export interface WorkerConfig {
  readonly cluster: string;
  readonly run: MemberRun;
  readonly inspector: { readonly url: string; readonly token: string } | undefined;
}

/** The protocol that the members run, with its settings. */
export type MemberRun = SwimRun | MutexRun;

export interface SwimRun {
  readonly kind: 'swim';
  /** The protocol period, in milliseconds. */
  readonly periodMs: number;
}

/** The settings of members that share a resource by mutual exclusion. */
export interface MutexRun {
  readonly kind: 'mutex';
  readonly algorithm: MutexAlgorithm;
  /** How long a member keeps the resource, in milliseconds. */
  readonly holdMs: number;
  /** The average pause between a release and the member's next request, in milliseconds. */
  readonly restMs: number;
}

/** A change in a member's use of the resource. `at` is on the computer's monotonic clock, in milliseconds. */
export interface MutexUse {
  readonly state: 'idle' | 'waiting' | 'holding';
  readonly at: number;
}

/** A running member and its address. */
export interface SeedMember {
  readonly node: string;
  readonly url: string;
}

/** A command for a worker. */
export type WorkerCommand =
  /** `port`: the port that the member used before, or 0 to let the system choose. */
  | {
      readonly act: 'start';
      readonly node: string;
      readonly seeds: readonly SeedMember[];
      readonly port: number;
      /** The rate of the member's clock; 1 is normal. */
      readonly rate: number;
    }
  | { readonly act: 'stop' | 'kill' | 'pause' | 'resume'; readonly node: string }
  /** Starts the member's mutex actor. `urls` holds the addresses of the participants. */
  | { readonly act: 'share'; readonly node: string; readonly urls: Readonly<Record<string, string>> }
  /** Starts requesting the resource at random intervals. */
  | { readonly act: 'begin'; readonly node: string }
  /** Notifies the member that `peer` is permanently down. */
  | { readonly act: 'down'; readonly node: string; readonly peer: string }
  | {
      readonly act: 'skew';
      readonly node: string;
      readonly rate: number;
      readonly jumpMs: number;
      readonly told: FaultEvent;
    }
  /**
   * Replaces the network faults.
   * `told`: the event for the trace; absent for faults that began before the process started.
   */
  | { readonly act: 'network'; readonly faults: NetworkFaults; readonly told?: FaultEvent };

export type ToMemberWorker =
  | { readonly type: 'begin'; readonly config: WorkerConfig }
  | { readonly type: 'ask'; readonly id: number; readonly ask: WorkerCommand }
  | { readonly type: 'stop' };

export type FromMemberWorker =
  /** `url`: the address of a member that was started. */
  | { readonly type: 'done'; readonly id: number; readonly url: string | null }
  | { readonly type: 'refused'; readonly id: number; readonly code: string; readonly message: string }
  | { readonly type: 'sees'; readonly node: string; readonly sees: MemberStatusCounts }
  | { readonly type: 'used'; readonly node: string; readonly use: MutexUse }
  /** The number of messages that the worker's members have sent since the last report. */
  | { readonly type: 'sent'; readonly count: number }
  /** A member ended unexpectedly. */
  | { readonly type: 'ended'; readonly node: string; readonly why: string };
