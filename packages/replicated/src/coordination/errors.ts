import { SynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';

export const leaseLostError = (name: string) =>
  new SynodError(
    'LEASE_LOST',
    `This node no longer holds "${brief(name)}": it was stopped or cut off for longer than its lease. End the work; another node may have begun it.`,
  );

export const leaseLostWarning = (key: string, leaseMs: number, wasBlocked: boolean) =>
  new SynodError(
    'LEASE_LOST',
    wasBlocked
      ? `The ${subjectOf(key)} has outlasted its lease of ${leaseMs} ms, because this process was blocked or paused. Another node may take over; avoid synchronous work, or raise leaseMs.`
      : `The ${subjectOf(key)} has lost its lease of ${leaseMs} ms, because no majority renewed it in time. Another node may take over; check the other nodes and the network, or raise leaseMs.`,
  );

export const abandonedWarning = (keys: readonly string[]) =>
  new SynodError(
    'LEASE_ABANDONED',
    `This node stops with unfinished work: ${keys.map(subjectOf).join(', ')}. Another node may take over when the lease expires; await jobs and release locks before the shutdown, or end them when their signal is aborted.`,
  );

export const jobOverrunError = (key: string, runs: number, leaseMs: number) =>
  new SynodError(
    'JOB_OUTLASTS_LEASE',
    `The ${subjectOf(key)} has outlasted its lease of ${leaseMs} ms ${runs} times, so this call does not repeat it; check what these runs have done, and avoid synchronous work or raise leaseMs.`,
    { definite: false },
  );

export const jobAbortedWarning = (key: string) =>
  new SynodError(
    'JOB_ABORTED',
    `The ${subjectOf(key)} returned after a shutdown had aborted its signal, so it is not done, and another node may run it again. To let it finish, await it before the shutdown; a lasting leader needs once: false.`,
  );

export const jobSkippedWarning = (key: string) =>
  new SynodError(
    'JOB_SKIPPED',
    `The ${subjectOf(key)} did not run here, because elect was called while this node was stopping. Check whether another node has run it.`,
  );

/** `isDone`: whether the cluster has recorded a run. */
export const resultDroppedWarning = (key: string, isDone: boolean) =>
  new SynodError(
    'JOB_RESULT_DROPPED',
    isDone
      ? `The ${subjectOf(key)} is done, but its run on this node was not confirmed in time, so elect does not return that result; check whether it has run twice.`
      : `The ${subjectOf(key)} has finished on this node, but the node or the call was stopped before a majority confirmed that. Another node may run it again; check whether it has run twice.`,
  );

/** `failure`: the error of the last request, or undefined if its lease had expired on arrival. */
export const waitingWarning = (key: string, failure: SynodError | undefined, obstacle?: SynodError) =>
  new SynodError(
    'COORDINATION_WAITING',
    failure
      ? `The ${subjectOf(key)} waits for a majority (${failure.code})${obstacle ? `. ${obstacle.message}` : '; check that a majority of the nodes is running and has disk space, that this node is a member, and that leaseMs is long enough for a commit.'}`
      : `The ${subjectOf(key)} waits, because its leases expire before they arrive; raise leaseMs.`,
  );

/** The abort reason of a lock or job that ended normally. */
export const releasedReason = (name: string) =>
  new SynodError('LEASE_RELEASED', `"${brief(name)}" was released; do what needs it before its release.`);

/** `holder`: the node that holds the lock, as far as known. */
export const lockTimeoutError = (name: string, timeoutMs: number, holder: string | undefined, obstacle?: SynodError) =>
  new SynodError(
    'LOCK_TIMEOUT',
    holder === undefined
      ? `No answer about the lock "${brief(name)}" within ${timeoutMs} ms${obstacle ? `. ${obstacle.message}` : '; check that a majority of the nodes is running and has disk space, that this node is a member, and that its log reports no problem. Then try again.'}`
      : `${holder} still holds the lock "${brief(name)}" after ${timeoutMs} ms; try again, or allow more time with timeoutMs.`,
    { details: { name, timeoutMs, ...(holder !== undefined && { holder }) } },
  );

export const notMemberError = (node: string) =>
  new SynodError(
    'COORDINATION_NOT_MEMBER',
    `${node} is not a member of the cluster; take the lock on a member, or add ${node} with changeMembers.`,
  );

export const coordinationStoppedError = () =>
  new SynodError('SYSTEM_STOPPED', 'The node has stopped; its locks and elections are for other nodes.');

/** Describes a key of the lease table, such as `job/nightly`. */
function subjectOf(key: string): string {
  const kind = key.slice(0, key.indexOf('/'));
  return `${kind === 'actor' ? 'singleton' : kind} "${brief(key.slice(kind.length + 1))}"`;
}

const brief = (name: string): string => truncateText(name, 100);
