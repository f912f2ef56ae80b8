import type { SequentialObject } from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import * as v from 'valibot';
import type { StateMachine } from './state-machine.ts';

const key = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024));

const keyValueCommand = v.variant('type', [
  v.strictObject({ type: v.literal('read'), key }),
  v.strictObject({ type: v.literal('write'), key, value: v.number() }),
  /** Compare and swap: writes only if the key has the expected value. Null: only if the key has no value. */
  v.strictObject({ type: v.literal('swap'), key, expected: v.nullable(v.number()), value: v.number() }),
]);

/** The commands of the store. */
export type KeyValueCommand = v.InferOutput<typeof keyValueCommand>;

/**
 * The key's value before the command; null if it had none. A swap succeeded exactly if this equals the expected value.
 */
export type KeyValueResponse = number | null;

/** Returns the value of a key after a command. */
function applyToKey(value: number | null, command: KeyValueCommand): number | null {
  if (command.type === 'read') return value;
  return command.type === 'write' || command.expected === value ? command.value : value;
}

/** Approximate size of a key with its value, in bytes. */
const ITEM_BYTES = 20;

function partsOf<Item>(items: readonly Item[], maxBytes = 262_144): Item[][] {
  const size = Math.max(1, Math.floor(maxBytes / ITEM_BYTES));
  const length = Math.max(1, Math.ceil(items.length / size));
  return Array.from({ length }, (_, part) => items.slice(part * size, (part + 1) * size));
}

/** A key-value store for numbers, as a state machine for replicated logs. */
export const keyValue: StateMachine<ImmutableMap<string, number>, KeyValueCommand, KeyValueResponse> = {
  initial: immutableMap(),
  apply: (state, command) => {
    const before = state.get(command.key) ?? null;
    const after = applyToKey(before, command);
    return [after === before || after === null ? state : state.set(command.key, after), before];
  },
  command: keyValueCommand,
  bytes: (command) => command.key.length + 16,
  isRead: ({ type }) => type === 'read',
  snapshots: {
    save: (state, maxBytes) => partsOf([...state], maxBytes),
    restore: (parts) => immutableMap(parts.flat() as [string, number][]),
    part: v.array(v.strictTuple([key, v.number()])),
  },
};

/**
 * The key-value store as a sequential specification, for checking histories.
 * It covers one key, because keys are independent.
 */
export const keyValueObject: SequentialObject<number | null, KeyValueCommand, KeyValueResponse> = {
  initial: null,
  apply: (value, command) => [applyToKey(value, command), value],
  key: (command) => command.key,
};
