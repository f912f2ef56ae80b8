import {
  assignmentOf,
  describeChangeInPlace,
  enqueueCallbackOf,
  functionsOf,
  nameOfAction,
  rebuildMachine,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import * as xstate from 'xstate';
import { firstVariablesOf } from '../code/captured.ts';
import { type Callable, isCallable } from '../code/source.ts';
import { actionTitle } from '../summary/actions.ts';
import { actsAsAssignment } from '../summary/own-methods.ts';
import { mayMutate } from '../summary/summary.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { ScopedValue } from '../values/scoped.ts';
import { ContextCheckpoint } from './checkpoint.ts';
import { isAssignmentInTests } from './direct.ts';
import { callsOnlyHarmlessMethods } from './user-methods.ts';

/**
 * Rewrites actions that mutate the context so that they assign a copy. XState tolerates such mutations, but the search
 * shares one context between many states. A custom action that only mutates the context becomes an `assign()`, so it
 * runs, unlike other custom actions.
 */
export function mutationsAsAssigns(machine: AnyStateMachine, isApp = false, runsActions = false): AnyStateMachine {
  const purpose = isApp ? 'app' : runsActions ? 'run' : 'test';
  return entryOf(versionsOf(machine), purpose, () => rewritten(machine, purpose));
}

/** A checkpoint is always safe, and costs a test less than interpreting the helpers of a function. */
const needsCheckpoint = (fn: Callable): boolean => [...firstVariablesOf(fn).values()].some(isCallable) || mayMutate(fn);

/** `run` treats the same actions as assignments as `test`, but runs them whatever methods they call. */
type Purpose = 'app' | 'test' | 'run';

const isAssignment = (machine: AnyStateMachine, action: Callable, purpose: Purpose): boolean =>
  purpose === 'app' ? actsAsAssignment(machine, action) : isAssignmentInTests(action);

const versionsOf = memoizeWeak((_machine: AnyStateMachine) => new Map<Purpose, AnyStateMachine>());

function rewritten(machine: AnyStateMachine, purpose: Purpose): AnyStateMachine {
  const replaced = (action: unknown) => replacementOf(machine, action, purpose);
  const hasOne = functionsOf(machine).some(({ role, action, fn }) =>
    action === 'xstate.assign' || action === 'xstate.enqueueActions'
      ? needsCheckpoint(fn)
      : role === 'action' && isAssignment(machine, fn, purpose),
  );
  if (!hasOne) return machine;
  const inline = rebuildMachine(machine, {
    actions: (actions) => actions.map(replaced),
    transition: (config) =>
      config.actions === undefined ? config : { ...config, actions: [config.actions].flat().map(replaced) },
  });
  const named = Object.entries(machine.implementations.actions).filter(([, action]) => replaced(action) !== action);
  return inline.provide({
    actions: Object.fromEntries(named.map(([name, action]) => [name, replaced(action)])),
  } as never);
}

/** True while one shared checkpoint replaces the checkpoints of individual assignments. */
let isWatched = false;
const NOTHING = new ContextCheckpoint({});

/**
 * Runs `ask`, which evaluates many assignments, without changing the context. Mutations are rare, so it tries a single
 * checkpoint first. If the context changed, it rolls back and runs again with one checkpoint per assignment.
 */
export function withContextRollback<T>(context: unknown, ask: () => T): T {
  const checkpoint = new ContextCheckpoint([context]);
  try {
    isWatched = true;
    const answer = ask();
    if (!checkpoint.isChanged) return answer;
  } finally {
    isWatched = false;
  }
  checkpoint.undo({});
  return ask();
}

type Custom = (args: { readonly context: object; readonly enqueue?: unknown }, params: unknown) => unknown;

const isFunction = (value: unknown): value is Custom => typeof value === 'function';

function replacementOf(machine: AnyStateMachine, action: unknown, purpose: Purpose): unknown {
  if (!isFunction(action)) return action;
  const onChange: OnChange = (before, after) => reportChanges(machine, action, before, after);
  if (!('resolve' in action))
    return isAssignment(machine, action, purpose) ? assigningCustom(action, purpose, onChange) : action;
  const collect = enqueueCallbackOf(action);
  if (isFunction(collect)) return needsCheckpoint(collect) ? enqueuing(collect, onChange) : action;
  const assignment = assignmentOf(action) ?? {};
  return [assignment, ...Object.values(assignment)].filter(isFunction).some(needsCheckpoint)
    ? assigning(assignment)
    : action;
}

/** Receives each rewritten custom action that does not run. */
export const skipListener = new ScopedValue<(action: Callable, args: readonly unknown[]) => void>();

/** Receives each field that a custom action or an `enqueueActions` has changed in place, and a text that says so. */
export const changeListener = new ScopedValue<(field: string, text: string) => void>();

/** Gets a context, and its copy with the changes of an action. They share the fields that have not changed. */
type OnChange = (before: object, after: object) => void;

function reportChanges(machine: AnyStateMachine, action: Custom, before: object, after: object): void {
  const listener = changeListener.current;
  if (!listener) return;
  const name = nameOfAction(machine, action, actionTitle(action.name));
  for (const field of Object.keys({ ...before, ...after }))
    if (!Object.is(Reflect.get(before, field), Reflect.get(after, field)))
      listener(field, describeChangeInPlace(name, machine.id, field));
}

/** Only the real receiver shows whether `store.delete(id)` changes a Map or calls a service. */
function assigningCustom(action: Custom, purpose: Purpose, onChange: OnChange) {
  return assigning((...args: Parameters<Custom>) => {
    if (purpose === 'run' || callsOnlyHarmlessMethods(action, args, purpose === 'test')) action(...args);
    else skipListener.current?.(action, args);
  }, onChange);
}

const assigning = (assignment: object, onChange?: OnChange) =>
  xstate.assign((args: { readonly context: object }, params: unknown) => {
    const resolved = (part: unknown) => (isFunction(part) ? part(args, params) : part);
    const checkpoint = isWatched ? NOTHING : new ContextCheckpoint(args.context);
    const values = undoneOnError(checkpoint, () =>
      isFunction(assignment)
        ? (resolved(assignment) as object)
        : Object.fromEntries(Object.entries(assignment).map(([key, part]) => [key, resolved(part)])),
    );
    const context = checkpoint.undo({ ...args.context, ...values });
    onChange?.(args.context, context);
    return context;
  });

/** Maps each rewritten `enqueueActions` callback to the one that the machine's author wrote. */
export const writtenCallbacks = new WeakMap<object, unknown>();

function enqueuing(collect: Custom, onChange: OnChange) {
  const action = xstate.enqueueActions((args, params) => {
    const checkpoint = new ContextCheckpoint(args.context);
    const enqueue = Object.assign((action: never) => args.enqueue(action), args.enqueue, {
      assign: (assignment: object) => args.enqueue(assigning(assignment) as never),
    });
    undoneOnError(checkpoint, () => collect({ ...args, enqueue }, params));
    if (!checkpoint.isChanged) return;
    // The enqueued actions must see the mutation, so it is rolled back last.
    args.enqueue.assign(({ context }) => {
      // `own` has the changes of the callback, without those of the enqueued assignments.
      const [own, result] = checkpoint.undo([{ ...args.context }, { ...context }] as const);
      onChange(args.context, own);
      return result;
    });
  });
  writtenCallbacks.set(enqueueCallbackOf(action) as object, collect);
  return action;
}

function undoneOnError<T>(checkpoint: ContextCheckpoint, work: () => T): T {
  try {
    return work();
  } catch (error) {
    checkpoint.undo({});
    throw error;
  }
}
