import { isSynodError, SynodError } from '@synod/protocol';
import { memberErrors } from './member-errors.ts';
import { replicaErrors } from './replica-errors.ts';

/** The phrases of error messages that depend on the replicated service. */
export interface ErrorWording {
  /** The prefix of each error code. */
  readonly prefix: string;
  /** The noun for a command, for example `write`. */
  readonly command: string;
  /** The phrase for a command that had no effect, for example `nothing was done`. */
  readonly nothing: string;
  /** How to find out whether a command took effect. */
  readonly check: string;
  /** Advice on how to free space. */
  readonly remove: string;
}

const WORDING: ErrorWording = {
  prefix: 'REPLICATED',
  command: 'command',
  nothing: 'nothing was done',
  check: 'read the state',
  remove: 'remove something from the state',
};

/** A failed disk: its node, the data directory and the reason. */
export interface FailedDisk {
  readonly node: string;
  readonly where: string;
  readonly reason: string;
}

/** Creates the factories for errors of requests to a replicated state machine. */
export function createErrors({ prefix, command, nothing, check, remove }: ErrorWording = WORDING) {
  const outcome = (definite: boolean): string =>
    definite ? nothing : `an earlier try may have taken effect, so ${check}`;

  return {
    ...memberErrors(prefix),
    ...replicaErrors(prefix),

    /** `wait`: names the nodes for which the local replica waits. */
    noLeader: (timeoutMs: number, cause: unknown, wait?: SynodError) =>
      new SynodError(
        `${prefix}_NO_LEADER`,
        `Found no leader within ${timeoutMs} ms${wait ? `. ${wait.message}` : '; try again, or check that a majority of the nodes is running.'}`,
        { cause },
      ),

    waitsForMajority: (name: string, node: string, voters: readonly string[], nodes: readonly string[]) =>
      new SynodError(
        `${prefix}_NO_LEADER`,
        `"${name}" has no leader, so ${node} waits for a majority: ${Math.floor(voters.length / 2) + 1} of ${voters.join(', ')}. It gets no vote from ${nodes.join(', ')}; check that these nodes are running, and can reach each other.`,
        { details: { name, nodes } },
      ),

    timedOut: (timeoutMs: number, definite: boolean, cause: unknown, wait?: SynodError) =>
      new SynodError(
        `${prefix}_TIMEOUT`,
        (definite
          ? `No response within ${timeoutMs} ms; ${nothing}, so you can try again.`
          : `No response within ${timeoutMs} ms; the ${command} may still take effect, so ${check} before you try again.`) +
          (wait ? ` ${wait.message}` : ''),
        { definite, cause },
      ),

    /** Whether a request ended without an answer, so that the next try may succeed. */
    isUnanswered: (error: unknown): boolean =>
      isSynodError(error, `${prefix}_NO_LEADER`) || isSynodError(error, `${prefix}_TIMEOUT`),

    /** `disks`: the full ones, each with its node and the directory on it. */
    storageFull: (disks: readonly { readonly node: string; readonly where: string }[], definite: boolean) =>
      new SynodError(
        `${prefix}_STORAGE_FULL`,
        `No space left on the disk of ${disks.map(({ node, where }) => `${node} (${where})`).join(', ')}; ${outcome(definite)}. Free some space there, or ${remove}; then ${command}s work again.`,
        { definite, details: { disks } },
      ),

    /** The disk of this node fails, and no other node leads. */
    storageFailed: (disk: FailedDisk, definite: boolean) =>
      new SynodError(
        `${prefix}_STORAGE_FAILED`,
        `The disk of ${disk.node} fails (${disk.reason}), and no other node leads; ${outcome(definite)}. Check ${disk.where}, and that a majority of the nodes has disks that work.`,
        { definite, details: { ...disk } },
      ),

    quotaReached: (maxBytes: number, definite: boolean) =>
      new SynodError(
        `${prefix}_QUOTA_REACHED`,
        `The store has reached its quota of ${maxBytes.toLocaleString('en')} bytes; ${outcome(definite)}. ${capital(remove)}, or start the nodes with a larger quota.`,
        { definite, details: { maxBytes } },
      ),

    /** `sent`: how many times this node sent the request. */
    sessionExpired: (sent: number) =>
      new SynodError(
        `${prefix}_SESSION_EXPIRED`,
        `The session does not exist, or was closed to make room for others. A ${command} may have taken effect; ${check}, then open a new session.`,
        { definite: false, details: { sent } },
      ),

    sessionInvalid: (what: string) =>
      new SynodError(
        `${prefix}_SESSION_INVALID`,
        `${what}; increase the sequence number by one for each new command, and reuse it only to retry a command.`,
      ),

    replyInvalid: (from: string) =>
      new SynodError(
        `${prefix}_REPLY_INVALID`,
        `${from} sent an unexpected reply; run the same version on all nodes.`,
        { definite: false },
      ),

    stopped: (definite: boolean, cause?: unknown) =>
      new SynodError('SYSTEM_STOPPED', 'The node has stopped; send the request to another node.', { definite, cause }),
  };
}

export type RequestErrors = ReturnType<typeof createErrors>;

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
