// The steps of the machines in a tree. They are compiled, so nothing of the app's machine has to be replaced in order
// to see its assignments, guards and delays.

import type { AnyActorLogic, AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { isXStatesStep, STEP_FUNCTIONS } from '../actors/own-steps.ts';
import { describeReturnedAction, isReturnedAction } from '../authoring/returned-action.ts';
import { synchronous } from '../authoring/returned-promise.ts';
import { SynodError } from '../base/errors.ts';
import { replaceProperty } from '../base/replace-property.ts';
import { isMachine } from '../chart/functions.ts';
import { initialSnapshotOf } from '../step/compile.ts';
import { ConfigurationCache } from '../step/configurations.ts';
import type { MergesContexts } from '../step/contexts.ts';
import { Macrostep } from '../step/macrostep.ts';
import { logicNamed, TREE_ACTORS } from './actions.ts';
import { type ActorOptions, asRef, type TreeActor } from './actor.ts';
import type { ActorSteps, ContextOwner } from './driver.ts';
import { traceGuards } from './guard-trace.ts';
import type { TreeSystem } from './system.ts';

const keeperOf = (scope: AnyActorScope | undefined): ContextOwner | undefined =>
  (scope?.system as unknown as TreeSystem | undefined)?.driver.keeper;

const CONTEXTS: MergesContexts = {
  // XState gives the same initial context to all actors of a machine, so one could change it for all later ones.
  initial: (context, scope) => keeperOf(scope)?.adopt(context) ?? context,

  // Unlike the faster `ContextMerger`, this keeps the fields with symbols as keys.
  merge(before, change, scope) {
    const keeper = keeperOf(scope);
    const context = Object.assign({ ...before }, keeper ? synchronous(change, 'An assign') : change);
    keeper?.assigned(before, context);
    return context;
  },

  collected(returned, enqueued, { machine, live }) {
    const keeper = keeperOf(live);
    if (!keeper) return;
    keeper.noteCode();
    if (!synchronous(returned, 'The function of enqueueActions')) return;
    if (!isReturnedAction([returned].flat().filter((each) => !enqueued.includes(each)))) return;
    throw new SynodError(
      'ACTION_RETURNED',
      describeReturnedAction('enqueueActions', machine.id, 'pass it to enqueue()'),
    );
  },
};

/** A persisted snapshot whose context has no references to children. A host links those itself. */
type Persisted = Omit<AnyMachineSnapshot, 'children'> & {
  readonly children: Readonly<Record<string, ActorOptions & { readonly src: string }>>;
};

export function compiledSteps(machine: AnyStateMachine, contexts = CONTEXTS): ActorSteps {
  const configurations = new ConfigurationCache(machine, TREE_ACTORS, contexts);
  return {
    start: machine.start,

    getInitialSnapshot: (scope, input) => initialSnapshotOf(configurations, scope, input),

    transition(snapshot: AnyMachineSnapshot, event: EventObject, live: AnyActorScope) {
      const { self, system } = live;
      const macrostep = new Macrostep(configurations, snapshot, configurations.at(snapshot), event, {
        self,
        system,
        live,
      });
      const { guardListeners } = self as unknown as TreeActor;
      return guardListeners?.size ? traceGuards(macrostep, guardListeners) : macrostep.run();
    },

    restoreSnapshot(given, scope) {
      const { value, status, output, error, context, historyValue, children: stored } = given as unknown as Persisted;
      const parent = scope.self as unknown as TreeActor;
      const children: AnyMachineSnapshot['children'] = {};
      for (const [id, { src, snapshot, systemId, syncSnapshot }] of Object.entries(stored)) {
        const logic = logicNamed(machine, src);
        const options = { id, src, parent, snapshot, systemId, syncSnapshot };
        if (logic) children[id] = asRef(parent.system.createActor(logic, options));
      }
      const held = { status, output, error, context, children, historyValue: historyValue as never };
      return configurations.snapshot(configurations.ofValue(value), held);
    },
  };
}

/**
 * The steps of a logic such as `{ ...machine, transition(…) { log(…); return machine.transition(…); } }`.
 * While a function of the wrapper runs, its first call of the machine's own takes the compiled step.
 */
function wrappedSteps(wrapper: AnyStateMachine, machine: AnyStateMachine): ActorSteps {
  const through = (name: keyof ActorSteps) => {
    const step = stepsOf(machine)[name] as (...args: unknown[]) => unknown;
    if (wrapper[name] === machine[name]) return step;
    return (...args: unknown[]) => {
      const restore = replaceProperty(machine, name, (...own: unknown[]) => {
        restore();
        return step(...own);
      });
      try {
        return Reflect.apply(wrapper[name], wrapper, args);
      } finally {
        restore();
      }
    };
  };
  return Object.fromEntries(STEP_FUNCTIONS.map((name) => [name, through(name)])) as unknown as ActorSteps;
}

const compiled = new WeakMap<AnyStateMachine, ActorSteps>();

/** Any logic but a machine takes its own steps. A machine keeps each function that the app has replaced. */
export function stepsOf(logic: AnyActorLogic): ActorSteps {
  if (!isMachine(logic)) return logic;
  const { machine } = logic.root;
  if (machine !== logic) return wrappedSteps(logic, machine);
  let steps = compiled.get(machine);
  if (!steps) {
    steps = compiledSteps(machine);
    compiled.set(machine, steps);
  }
  for (const name of STEP_FUNCTIONS)
    if (!isXStatesStep(machine, name)) steps = { ...steps, [name]: machine[name].bind(machine) };
  return steps;
}
