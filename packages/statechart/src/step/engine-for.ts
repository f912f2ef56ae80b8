import type { AnyStateMachine } from 'xstate';
import { checkOptions } from '../base/check-options.ts';
import { isSynodError } from '../base/errors.ts';
import { compile } from './compile.ts';
import { createEngine, type Engine } from './step.ts';

export interface EngineOptions {
  /** Whether to use XState's interpreter even if the machine can be compiled. Default false. */
  readonly interpreted?: boolean;
}

const engines = new WeakMap<AnyStateMachine, Engine>();
const interpreters = new WeakMap<AnyStateMachine, Engine>();

/**
 * Returns the engine of a machine: compiled if possible, otherwise XState's interpreter. Both behave the same.
 * The engine is cached, so all users of a machine share its compiled parts.
 */
export function engineFor<TMachine extends AnyStateMachine>(
  machine: TMachine,
  options: EngineOptions = {},
): Engine<TMachine> {
  checkOptions('engineFor', options, 'interpreted');
  const { interpreted = false } = options;
  const known = interpreted ? interpreters : engines;
  let engine = known.get(machine);
  if (!engine) {
    engine = interpreted ? createEngine(machine) : compiledWherePossible(machine);
    known.set(machine, engine);
  }
  return engine as Engine<TMachine>;
}

function compiledWherePossible(machine: AnyStateMachine): Engine {
  try {
    return compile(machine);
  } catch (error) {
    if (isSynodError(error, 'COMPILE_UNSUPPORTED')) return engineFor(machine, { interpreted: true });
    throw error;
  }
}
