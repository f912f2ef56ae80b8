import type { StandardSchemaV1 } from '@standard-schema/spec';
import { sizeOf } from '@synod/machines/internal/raft';
import type { StateMachine as RaftStateMachine } from '@synod/machines/raft';
import { assert } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { checkSerialisable } from '@synod/runtime/internal';
import * as v from 'valibot';
import { StateFreezer } from './freezer.ts';
import { packedSnapshots } from './snapshots.ts';

/**
 * A deterministic state machine to replicate. All nodes apply the same commands in the same order, so `apply` must
 * depend on nothing but its arguments: no time, no randomness, no outside variables.
 * A state is never changed: `apply` returns a new one, which may share parts with the old one.
 */
export interface StateMachine<State, Command, Answer> {
  /** The initial state: plain data, Maps, Sets, Dates, bigints and bytes. With custom `snapshots`, any value. */
  readonly initial: State;
  /**
   * Returns the next state and the answer, which is plain data. If it throws, the state stays as it was, and `execute`
   * fails with the error's message. `index` is the command's log index: it grows with each command, though not always
   * by one.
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
   * Checks commands: a schema of valibot, zod or another library with the Standard Schema interface.
   * Default: any plain data is valid.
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
   * Default: as a whole, which blocks the process for about 10 ms per MB.
   */
  readonly snapshots?: RaftStateMachine<State>['snapshots'];
}

/** The result of a command: its answer, or the message of the error that `apply` threw. */
export type CommandOutcome<Answer> = { readonly answer: Answer } | { readonly error: string };

/** Largest size of a command and of an answer, so that each fits into a message. */
export const MAX_PAYLOAD_BYTES = 1_048_576;

/**
 * The number of rehearsed results that wait for their commit.
 * Each holds a state, so `apply` runs twice for further commands.
 */
const MAX_REHEARSED = 64;

/** Adapts a user's state machine for Raft: fills in defaults, and adds checks so that no command can crash a server. */
export function toRaftStateMachine<State, Command, Answer>(
  machine: StateMachine<State, Command, Answer>,
): RaftStateMachine<State, Command, CommandOutcome<Answer>> {
  const freezer = new StateFreezer();
  const freezeState = (state: State): State => (machine.snapshots ? state : freezer.freeze(state, 'state'));
  const sizes = new WeakMap<object, number>();
  const rehearsed = new Map<number, { state: State; command: Command; result: ReturnType<typeof apply> }>();

  // Raft turns an exception into the outcome `{ error }`.
  function apply(state: State, command: Command, index: number): readonly [State, CommandOutcome<Answer>] {
    const result = machine.apply(state, freezer.freeze(ownCopyOf(command), 'command'), index);
    assert(Array.isArray(result) && result.length === 2, 'apply must return [state, answer]');
    const [next, answer] = result as readonly [State, Answer];
    const isRead = machine.isRead?.(command) ?? false;
    assert(next === state || !isRead, 'apply changed the state for a command that isRead calls a read');
    checkSerialisable(answer, 'the answer');
    assert(sizeOf(answer) <= MAX_PAYLOAD_BYTES, `the answer is larger than ${MAX_PAYLOAD_BYTES} bytes`);
    return [freezeState(next), { answer: freezer.freeze(answer, 'answer') }];
  }

  return {
    initial: freezeState(machine.initial),
    rehearse(state, command, index) {
      const result = apply(state, command, index);
      if (rehearsed.size < MAX_REHEARSED) rehearsed.set(index, { state, command, result });
      return result;
    },
    apply(state, command, index) {
      const known = rehearsed.get(index);
      if (known && known.state === state && known.command === command && rehearsed.delete(index)) return known.result;
      if (rehearsed.size > 0) rehearsed.clear();
      return apply(state, command, index);
    },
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
    snapshots: machine.snapshots ?? packedSnapshots(freezeState),
  };
}

/**
 * Returns a command as every replica sees it. Bytes cannot be frozen, so `apply` gets a copy of them, and messages turn
 * -0 into 0. A value without either is returned as it is.
 */
function ownCopyOf<T>(value: T): T {
  if (value === 0) return 0 as T;
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value) as T;
  let copy: T | undefined;
  for (const key of Object.keys(value) as (keyof T)[]) {
    const item = ownCopyOf(value[key]);
    if (Object.is(item, value[key])) continue;
    copy ??= (Array.isArray(value) ? [...value] : { ...value }) as T;
    copy[key] = item;
  }
  return copy ?? value;
}

/** Wraps a Standard Schema in a valibot schema, for use in Raft's message schemas. */
const schemaOf = <Command>(schema: StandardSchemaV1<unknown, Command> | undefined): v.GenericSchema<unknown, Command> =>
  v.pipe(
    v.unknown(),
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      if (!schema) return dataset.value as Command;
      const result = schema['~standard'].validate(dataset.value);
      assert(!(result instanceof Promise), 'the schema of commands is not asynchronous');
      if (!result.issues) return result.value;
      addIssue({ message: describeIssues(result.issues) });
      return NEVER;
    }),
  );
