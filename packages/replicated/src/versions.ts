import { votersBelow } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { isSynodError, nodeOf, SynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { RequestErrors } from './errors.ts';
import type { StateMachine } from './state-machine.ts';

interface VersionedReplica {
  readonly context: RaftContext;
  readonly errors: RequestErrors;
  raiseVersion(version: number, timeoutMs: number): Promise<void>;
}

const isVersion = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 1;

/** The version of a state machine. */
export function versionOf({
  version = 1,
  since,
}: Pick<StateMachine<never, never, never>, 'version' | 'since'>): number {
  if (!isVersion(version))
    throw new SynodError('OPTION_INVALID', 'Invalid version of a state machine; use a whole number from 1.');
  if (since !== undefined && typeof since !== 'function')
    throw new SynodError(
      'OPTION_INVALID',
      'Invalid since of a state machine; pass a function from a command to its version.',
    );
  return version;
}

/**
 * Holds commands back until the group's log requires their version.
 * From then on, a replica with older code stops instead of applying them.
 */
export class VersionGate<Command> {
  readonly #machine: Pick<StateMachine<never, Command, never>, 'version' | 'since'>;
  readonly #replica: VersionedReplica;
  readonly #clock: Clock;
  /** The highest version that is known to be committed. */
  #committed = 1;

  constructor(
    machine: Pick<StateMachine<never, Command, never>, 'version' | 'since'>,
    replica: VersionedReplica,
    clock: Clock,
  ) {
    this.#machine = machine;
    this.#replica = replica;
    this.#clock = clock;
  }

  /** The version that `command` must wait for, if any. @throws SynodError `REPLICATED_COMMAND_INVALID`. */
  awaitedBy(command: Command): number | undefined {
    const { version = 1 } = this.#machine;
    const needed = this.#machine.since ? this.#machine.since(command) : version;
    if (!isVersion(needed) || needed > version) throw sinceInvalid(needed, version);
    return needed > this.#committed ? needed : undefined;
  }

  /**
   * Resolves with the rest of `timeoutMs` once all voters have `version`.
   * @throws SynodError `REPLICATED_VERSION_PENDING`, always definite.
   */
  async pass(version: number, timeoutMs: number): Promise<number> {
    const replica = this.#replica;
    const deadline = this.#clock.now() + timeoutMs;
    await replica.raiseVersion(version, timeoutMs).catch((cause: unknown) => {
      if (isSynodError(cause, 'SYSTEM_STOPPED')) throw replica.errors.stopped(true, cause);
      if (!isSynodError(cause, 'REPLICATED_TIMEOUT') && !isSynodError(cause, 'REPLICATED_NO_LEADER')) throw cause;
      const nodes = votersBelow(replica.context, version).map(nodeOf);
      if (nodes.length > 0) throw versionPending(version, nodes, timeoutMs);
      throw cause.definite ? cause : replica.errors.timedOut(timeoutMs, true, cause);
    });
    this.#committed = Math.max(this.#committed, version);
    return Math.max(0, deadline - this.#clock.now());
  }
}

const sinceInvalid = (needed: unknown, version: number) =>
  new SynodError(
    'REPLICATED_COMMAND_INVALID',
    `Invalid command: since returned ${String(needed)} for it; return a whole number from 1 to the state machine's version, which is ${version}.`,
  );

const versionPending = (version: number, nodes: readonly string[], timeoutMs: number) =>
  new SynodError(
    'REPLICATED_VERSION_PENDING',
    `The command needs version ${version} of the state machine, which ${nodes.join(', ')} did not show within ${timeoutMs} ms; nothing was done. Deploy that version there, or remove these nodes, then try again.`,
    { details: { version, nodes } },
  );
