import type { StandardSchemaV1 } from '@standard-schema/spec';
import { sizeOf } from '@synod/machines/internal/raft';
import type { StateMachine as RaftStateMachine } from '@synod/machines/raft';
import { SynodError } from '@synod/protocol';
import { CommandApplier, type CommandOutcome } from './commands/applier.ts';
import { type SchemaChecker, schemaOf } from './commands/schema.ts';

/**
 * A deterministic state machine to replicate. All nodes apply the same commands in the same order, so `apply` must
 * depend on nothing but its arguments: no time, no randomness, no outside variables. A command for which it reads the
 * clock or draws a random number fails.
 * A state is never changed: `apply` returns a new one, which may share parts with the old one.
 */
export interface StateMachine<State, Command, Answer> {
  /** The initial state: plain data, Maps, Sets, Dates, bigints and bytes. With custom `snapshots`, any value. */
  readonly initial: State;
  /**
   * Returns the next state and the answer, which is plain data. If it throws, the state stays as it was, and `execute`
   * fails with the error's message. `index` is the command's log index: it grows with each command, though not always
   * by one. It may run before the commit, more than once, and for commands that never commit.
   * So it must have no effects.
   */
  apply(state: State, command: Command, index: number): readonly [State, Answer];
  /** The version of this code, a whole number from 1. Raise it when `apply` learns a new command. Default 1. */
  readonly version?: number;
  /**
   * The version that introduced a command. `execute` waits until all voters have it.
   * Default: `version`, for every command.
   */
  since?(command: Command): number;
  /**
   * Checks commands: a schema of valibot, zod or another library with the Standard Schema interface. It runs before a
   * command enters the log, and all replicas apply its output. Default: any plain data is valid. The output must be
   * plain data, unless the command only reads. If the calling node has no schema, the leader runs its own. Of two
   * schemas, the newer has the higher `version`, or else was first started later.
   */
  readonly command?: StandardSchemaV1<unknown, Command>;
  /** Whether a command only reads. Reads need no log entry. Default: none does. */
  isRead?(command: Command): boolean;
  /** Whether a command only removes something, so that it is accepted even when disks are full. Default: none does. */
  isRemoval?(command: Command): boolean;
  /** Approximate size of a command in bytes. Default: computed from its content. */
  bytes?(command: Command): number;
  /** Approximate size of a state in bytes, for the limit `raft.maxStateBytes`. Must be cheap. Default: no limit. */
  size?(state: State): number;
  /**
   * How a state is written to disk and sent in parts.
   * Default: as a whole, which keeps shared objects, and blocks the process for about 20 ms per MB.
   */
  readonly snapshots?: RaftStateMachine<State>['snapshots'];
  /**
   * Promises that `apply` changes nothing in place. A replica then needs no second copy of a state that it cannot
   * freeze: one with `snapshots`, Dates or bytes. Default false.
   */
  readonly isImmutable?: boolean;
}

/** @throws SynodError `OPTION_INVALID` if a field has the wrong kind. */
export function checkStateMachine<State, Command, Answer>(machine: StateMachine<State, Command, Answer>): void {
  const need = (isValid: boolean, field: string, kind: string) => {
    if (!isValid) throw new SynodError('OPTION_INVALID', `Invalid ${field} of a state machine; pass ${kind}.`);
  };
  need(typeof machine?.apply === 'function' && machine.apply !== Function.prototype.apply, 'apply', 'a function');
  const { command, snapshots, isImmutable = false } = machine;
  for (const field of ['isRead', 'isRemoval', 'bytes', 'size'] as const)
    need(!machine[field] || typeof machine[field] === 'function', field, 'a function');
  need(!command || typeof command['~standard']?.validate === 'function', 'command', 'a Standard Schema');
  const isCodec = typeof snapshots?.save === 'function' && typeof snapshots.restore === 'function';
  need(!snapshots || isCodec, 'snapshots', 'the functions save and restore');
  need(typeof isImmutable === 'boolean', 'isImmutable', 'true or false');
}

export interface AdaptedMachine<State, Command, Answer>
  extends RaftStateMachine<State, Command, CommandOutcome<Answer>> {
  readonly applier: CommandApplier<State, Command, Answer>;
}

/**
 * Adapts a user's state machine for Raft: fills in defaults, and adds checks so that no command can crash a server.
 * Without `checker`, the schema runs on every replica, so it must not change a command.
 */
export function toRaftStateMachine<State, Command, Answer>(
  machine: StateMachine<State, Command, Answer>,
  checker?: SchemaChecker,
): AdaptedMachine<State, Command, Answer> {
  const applier = new CommandApplier(machine);
  const sizes = new WeakMap<object, number>();
  return {
    applier,
    ...(checker && { checker }),
    get initial() {
      return applier.initial();
    },
    // Synod's own state machines have no checker, and need no watch.
    rehearse: (state, command, index, isNew) => applier.rehearse(state, command, index, !!checker && !!isNew),
    endRehearsal: () => applier.endRehearsal(),
    apply: (state, command, index) => applier.apply(state, command, index),
    since(command) {
      try {
        return Number(machine.since?.(command)) || 1;
      } catch {
        // This code does not know the command, so `apply` or the schema refuses it.
        return 1;
      }
    },
    command: schemaOf(machine.command),
    bytes(command) {
      if (machine.bytes) return machine.bytes(command);
      if (typeof command !== 'object' || command === null) return sizeOf(command);
      const known = sizes.get(command) ?? sizeOf(command);
      sizes.set(command, known);
      return known;
    },
    isRead: (command) => machine.isRead?.(command) ?? false,
    isRemoval: (command) => machine.isRemoval?.(command) ?? false,
    ...(machine.size && { size: (state: State) => (machine.size as (state: State) => number)(state) }),
    snapshots: applier.snapshots,
  };
}
