// An app may replace the functions with which XState steps a machine, as in `machine.transition = withAudit(…)`, or
// override them in a subclass. A tree must then call the app's function, and cannot take a compiled step in its place.

import type { AnyStateMachine } from 'xstate';
import { processWide } from '../base/copies.ts';
import { machineClassOf } from '../chart/dialect.ts';
import { isMachine } from '../chart/functions.ts';

export const STEP_FUNCTIONS = ['transition', 'getInitialSnapshot', 'restoreSnapshot', 'start'] as const;

type StepFunction = (typeof STEP_FUNCTIONS)[number];

/** XState's own functions, and Synod's wrappers that only observe them. */
const skippable = /* @__PURE__ */ processWide('skippableSteps', () => new WeakSet<object>());

/** Whether a compiled step has the same effect as this function of a machine. */
export function isXStatesStep(machine: AnyStateMachine, name: StepFunction): boolean {
  const given = machine[name];
  if (skippable.has(given)) return true;
  // XState's constructor binds the function of its class to each machine.
  const own = machineClassOf(machine).prototype[name];
  const isOwn = Object.getPrototypeOf(machine)[name] === own && given.name === `bound ${own.name}`;
  if (isOwn) skippable.add(given);
  return isOwn;
}

/** Replaces a function of a logic by one that only observes it. Returns false if the logic is frozen. */
export function observeSteps(logic: object, name: StepFunction, observer: object): boolean {
  if (isMachine(logic) && isXStatesStep(logic, name)) skippable.add(observer);
  return Reflect.defineProperty(logic, name, { value: observer, writable: true, configurable: true });
}
