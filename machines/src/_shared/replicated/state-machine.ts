import { describeError } from '@synod/statechart/internal';
import type * as v from 'valibot';
import type { CommandCheck } from './messages.ts';

/**
 * The deterministic state machine of a replicated log (Raft §2; *Paxos Made Simple* §3). Every server applies the same
 * commands in the same order. `apply` must be pure. States should share structure, because each command creates a new
 * one.
 */
export interface StateMachine<State = unknown, Command = unknown, Response = unknown> {
  readonly initial: State;
  /** Returns the next state and the response to the client for `command` at `index` of the log. If it throws, the
   * state stays as it was, and the response is `{ error: 'the message' }`. */
  apply(state: State, command: Command, index: number): readonly [State, Response];
  /**
   * Only for Raft with `safeguards`: the same function as `apply`. If it is given, the leader calls it as it appends a
   * command, and records in the entry whether it threw. All servers then have the leader's outcome, or stop before that
   * entry. `isNew`: the leader is appending the command, so it may still refuse it. Otherwise its log had the entry.
   */
  rehearse?(state: State, command: Command, index: number, isNew?: boolean): readonly [State, Response];
  /** Only with `rehearse`: the leader has stepped down, so the runtime may drop what it keeps for rehearsals. */
  endRehearsal?(): void;
  /**
   * Only with `rehearse`: a hash of a rehearsed state, or undefined if that would take too long.
   * The leader stores it in the entry that leads to this state.
   */
  hash?(state: State): string | undefined;
  /**
   * Only with `hash`: does a slice of the work of hashing a rehearsed state, however costly. Returns the hash,
   * undefined if work remains, or null if it fails. No command is rehearsed until the last slice.
   */
  hashSlice?(state: State, isFirst: boolean): string | undefined | null;
  /**
   * Only with `hash`: whether the state after the entry at `index` has the hash that a leader has stored there.
   * With `inSlices`, it may return undefined, and is then called again with the same state.
   */
  hasHash?(state: State, hash: string, index: number, inSlices: boolean): boolean | undefined;
  /** Only with `rehearse`: the version that introduced a command. Default 1. */
  since?(command: Command): number;
  /** Validates commands before they enter the log. */
  readonly command: v.GenericSchema<unknown, Command>;
  /** Only with `rehearse`: runs the schema once for each command. It replaces `command` in requests. */
  readonly checker?: CommandChecker;
  /** Approximate serialised size of a command in bytes, to limit the size of messages. */
  bytes(command: Command): number;
  /** Whether a command reads the state and never changes it, so that it needs no log entry. Default: none does. */
  isRead?(command: Command): boolean;
  /** Whether a command only removes something, so that it is accepted even when disks are full. Default: none does. */
  isRemoval?(command: Command): boolean;
  /** Approximate serialised size of a state in bytes. Must be cheap. Without it, there is no limit to the size. */
  size?(state: State): number;
  /** How a state is stored and sent in parts, so the log need not keep all commands. Without it, the log only grows. */
  readonly snapshots?: SnapshotCodec<State>;
  /**
   * Only for Raft: set if the runtime keeps most of the state on disk, so that states and snapshots have only the
   * recent changes.
   */
  readonly external?: ExternalState<State>;
}

/** A schema that may change the commands that it accepts. */
export interface CommandChecker {
  /** The schema's fingerprint, or null if this server has no schema. */
  readonly schema: string | null;
  /** The version of the state machine. */
  readonly version: number;
  /** Runs the schema. Without a schema, the result has no `check`. */
  check(input: unknown): { readonly command: unknown; readonly check?: CommandCheck } | { readonly refusal: string };
  /**
   * Why this code does not know a command that another schema has accepted. Undefined if it does.
   * `isRequest`: the command is not being applied yet, and the other schema may be the older one.
   */
  refusalOf(command: unknown, check: CommandCheck, isRequest?: boolean): string | undefined;
}

/** The part of a state that the runtime stores and copies. `apply` may read it. If `apply` throws, the server fails. */
export interface ExternalState<State> {
  /** Whether this server has the stored data that the snapshot with this first part refers to. */
  has(firstPart: unknown): boolean;
  /** Whether the next snapshot should wait, because the stored data is being copied or updated. */
  isBusy(): boolean;
  /** The disk space that a snapshot of `state` needs, in bytes. */
  snapshotSize(state: State): number;
}

/** Splits states into parts of plain data, and builds them again. */
export interface SnapshotCodec<State> {
  /**
   * Parts of at most about 256 KiB each, or of one item that is larger.
   * `maxBytes` is the server's limit for a message, if it has one.
   */
  save(state: State, maxBytes?: number): Iterable<unknown>;
  restore(parts: readonly unknown[]): State;
  /** Validates a part that another server sends. */
  readonly part: v.GenericSchema;
}

/**
 * Applies a command, and turns an exception into an error response.
 * Otherwise the command, which is in every log, would crash every server at each start.
 */
export function applyCommand<State, Command, Response>(
  machine: StateMachine<State, Command, Response>,
  state: State,
  command: Command,
  index: number,
): readonly [State, Response | { readonly error: string }] {
  const result = tryCommand(machine, state, command, index);
  return result instanceof CommandFailure ? [state, { error: result.error }] : result;
}

/** The result of a command at which `apply` threw. */
export class CommandFailure {
  readonly error: string;

  constructor(error: string) {
    this.error = error;
  }
}

export function tryCommand<State, Command, Response>(
  machine: StateMachine<State, Command, Response>,
  state: State,
  command: Command,
  index: number,
): readonly [State, Response] | CommandFailure {
  try {
    return machine.apply(state, command, index);
  } catch (error) {
    // A failed read of the disk is no result of the command: other servers have applied it.
    if (machine.external) throw error;
    return new CommandFailure(describeError(error));
  }
}
