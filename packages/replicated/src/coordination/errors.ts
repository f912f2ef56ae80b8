import { SynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';

export const leaseLostError = (name: string) =>
  new SynodError(
    'LEASE_LOST',
    `This node no longer holds "${brief(name)}": it was stopped or cut off for longer than its lease. End the work; another node may have begun it.`,
  );

/** The abort reason of a lock or job that ended normally. */
export const releasedReason = (name: string) =>
  new SynodError('LEASE_RELEASED', `"${brief(name)}" was released; do what needs it before its release.`);

/** `holder`: the node that holds the lock, as far as known. */
export const lockTimeoutError = (name: string, timeoutMs: number, holder: string | undefined) =>
  new SynodError(
    'LOCK_TIMEOUT',
    holder === undefined
      ? `No answer about the lock "${brief(name)}" within ${timeoutMs} ms; check that a majority of the nodes is running and has disk space, and that this node is a member, then try again.`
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

const brief = (name: string): string => truncateText(name, 100);
