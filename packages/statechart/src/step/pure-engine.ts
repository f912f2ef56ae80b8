import type { AnyStateMachine } from 'xstate';
import { isXStatesStep, STEP_FUNCTIONS } from '../actors/own-steps.ts';
import { mayNeedActor } from '../chart/needs-actor.ts';
import { compile } from './compile.ts';
import type { Engine } from './step.ts';

const engines = new WeakMap<AnyStateMachine, Engine | undefined>();

/** Returns a pure engine for an app's machine. Undefined unless it is known to behave exactly like a `HostedActor`. */
export function pureEngineFor(machine: AnyStateMachine): Engine | undefined {
  if (!STEP_FUNCTIONS.every((name) => isXStatesStep(machine, name))) return undefined;
  if (!engines.has(machine))
    engines.set(machine, mayNeedActor(machine) ? undefined : compile(machine, { isApp: true }));
  return engines.get(machine);
}
