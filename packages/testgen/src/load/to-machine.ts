import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import {
  checkSupported,
  describeError,
  isMachine,
  isSynodError,
  isXState6,
  rebuildMachine,
  VirtualEnvironment,
  withVirtualEnvironment,
  xstate4Error,
  xstate6Error,
} from '@synod/statechart/internal';
import { type AnyStateMachine, createMachine } from 'xstate';
import { asRecord } from '../values/as-record.ts';
import { deepCopy } from '../values/deep-copy.ts';

/** How an export becomes a machine: it is called if there are `args`, and then passed to `toMachine`. */
export interface MachineRecipe {
  readonly args?: readonly unknown[];
  /** Whether the factory returns a promise. */
  readonly isAsync?: boolean;
}

export type MachineFactory = (...args: never[]) => unknown;
type MachineOwner = new (...args: never[]) => unknown;

/** The length of a delay that a config only names. */
const NAMED_DELAY_MS = 1_000;

/**
 * Calls a machine's factory, or constructs its class, with virtual time and seeded random numbers.
 * The arguments may be stubs.
 */
export const callFactory = (factory: MachineFactory | MachineOwner, args: readonly unknown[]): unknown =>
  withVirtualEnvironment(new VirtualEnvironment({ now: 0 }, 0, 'factory'), () =>
    /^class\b/.test(String(factory))
      ? Reflect.construct(factory, deepCopy(args))
      : Reflect.apply(factory, undefined, deepCopy(args)),
  );

/**
 * Returns the machine of a config, of an actor, or of an object with the field `machine`.
 * `what` names the value in errors.
 * @throws SynodError `NOT_A_MACHINE`, `MACHINE_V4`, `MACHINE_V6`, `XSTATE_TOO_OLD`.
 */
export function toMachine(value: unknown, what = 'The value'): AnyStateMachine {
  const machine = machineIn(value);
  checkSupported(machine ?? value, what);
  if (machine) return machine;
  if (!isMachineConfig(value))
    throw new SynodError(
      'NOT_A_MACHINE',
      `${what} is not an XState v5 machine; name an export that was created with createMachine, a function that returns one, or a config with "states".`,
    );
  try {
    return toMachine(fromConfig(value, what), what);
  } catch (cause) {
    if (isSynodError(cause)) throw cause;
    if (/["`]cond["`]/.test(describeError(cause))) throw xstate4Error(`${what} has "cond", as in XState v4`);
    const why = describeError(cause).replaceAll(/\s+/g, ' ').replace(/\.$/, '');
    throw new SynodError('NOT_A_MACHINE', `${what} is not a valid config of XState v5: ${why}.`, { cause });
  }
}

function fromConfig(config: unknown, what: string): AnyStateMachine {
  const delays: Record<string, number> = {};
  const machine = rebuildMachine(createMachine(config as never), {
    state: (state, id) => {
      const { initial, states } = state;
      if (typeof initial !== 'string' || initial in asRecord(states)) return state;
      throw new Error(`the initial state "${initial}" of ${id} does not exist`);
    },
    transition: (transition, { ref }) => {
      // XState's production build ignores `cond`, and would take the transition without its guard.
      if ('cond' in transition) throw new Error(`${ref} has "cond"`);
      // XState 5 ignores a transition that is a function.
      if (typeof transition.target === 'function') throw xstate6Error(what);
      return transition;
    },
    delay: (delay) => {
      if (Number.isNaN(Number(delay))) delays[delay] = NAMED_DELAY_MS;
      return delay;
    },
  });
  return machine.provide({ delays });
}

/** Returns a value if it is a machine, or else the machine that it holds. It may be one of XState 6. */
export function machineIn(value: unknown): AnyStateMachine | undefined {
  const { logic, machine } = asRecord(value);
  return [value, logic, machine].find((each) => isMachine(each) || isXState6(each)) as AnyStateMachine | undefined;
}

export const isMachineConfig = (value: unknown): boolean =>
  isPlainObject(value) &&
  (isPlainObject(value.states) ? Object.values(value.states).every(isPlainObject) : isPlainObject(value.on));
