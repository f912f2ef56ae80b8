import { isSynodError, type SynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { Observable } from 'rxjs';
import type { LeaseAnswer, LeaseCommand, LeaseRecord } from './names.ts';

/** A command that this node has applied to its copy of the lease table. */
export interface AppliedCommand {
  readonly command: LeaseCommand;
  readonly answer: LeaseAnswer;
}

/** The interface through which elections and locks use the replicated lease table. */
export interface LeaseLog {
  /**
   * Resolves once the command is applied. `signal` withdraws a command that has not left.
   * @throws SynodError if there was no answer in time.
   */
  execute(
    command: LeaseCommand,
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal },
  ): Promise<LeaseAnswer>;
  readonly applied$: Observable<AppliedCommand>;
  /** Lets the other nodes apply the committed commands now, instead of after the leader's next heartbeat. */
  announce(): void;
}

/** Dependencies and settings shared by elections, locks and leases. */
export interface CoordinationDeps {
  readonly log: LeaseLog;
  readonly clock: Clock;
  readonly node: string;
  /** The length of this node's leases, in milliseconds. */
  readonly leaseMs: number;
  /** The time between two renewals of a lease. Default: a third of its length. */
  readonly renewalMs?: number;
  /** How much faster another clock may run than this node's. */
  readonly clockDriftBound: number;
  readonly warn: (warning: SynodError) => void;
  /** When this node first saw a renewal of a lease, if that is known. */
  readonly seenAt?: (lease: LeaseRecord) => number | undefined;
  /** Why the log has no leader or serves no requests, if that is known. */
  readonly obstacle?: () => SynodError | undefined;
  /** Emits whether this node was removed from the cluster, then each change. */
  readonly isRemoved$?: Observable<boolean> | undefined;
}

/** Time between two tries when there is no leader or no answer, in milliseconds. */
export const RETRY_MS = 100;

/**
 * Swallows an error of `execute` after which a retry may succeed.
 * @throws `SYSTEM_STOPPED`, and any error that is not a SynodError.
 */
export function ignoreRetryable(error: unknown): undefined {
  if (!isSynodError(error) || error.code === 'SYSTEM_STOPPED') throw error;
}
