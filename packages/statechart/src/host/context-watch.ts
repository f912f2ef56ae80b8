import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { describeChangeInPlace, describeLateChange, nameOfAction } from '../changed-in-place.ts';
import { isPromise } from '../realms.ts';
import { actionsAndInvokesOf } from '../supported.ts';
import { contentsOf, objectsIn } from './copy-data.ts';

// A step is stored before its custom actions run, and only if it has made a new snapshot. So a change that an action
// makes to the context in place is missing from that step. This file finds such changes.

/** Watching reads the whole context twice, so it ends after this many runs of an action in a process. */
const WATCHED_RUNS = 20;

export interface ContextWatcher {
  /** Receives the text that reports a change of a context in place. */
  onChangeInPlace(text: string): void;
}

/** The runs so far of each action that a machine declares. An action that is created in a step counts by its name. */
const runsByMachine = new WeakMap<AnyStateMachine, Map<unknown, number>>();

function isWatchedRun(machine: AnyStateMachine, action: unknown, name: string): boolean {
  let runs = runsByMachine.get(machine);
  if (!runs) {
    runs = new Map(actionsAndInvokesOf(machine).map((each) => [each, 0]));
    runsByMachine.set(machine, runs);
  }
  const key = runs.has(action) ? action : name;
  const count = runs.get(key) ?? 0;
  if (count < WATCHED_RUNS) runs.set(key, count + 1);
  return count < WATCHED_RUNS;
}

/** For each field of a context, a list that differs after any change within that field. */
function imageOf(context: object): Map<string, unknown[]> {
  const image = new Map<string, unknown[]>();
  for (const [field, { value }] of Object.entries(Object.getOwnPropertyDescriptors(context)))
    image.set(field, [value, ...[...objectsIn(value)].flatMap((part) => [part, ...contentsOf(part)])]);
  return image;
}

/** Returns a function that lists the fields which have changed since its last call. */
function watchFields(context: object): () => string[] {
  let latest = imageOf(context);
  return () => {
    const before = latest;
    latest = imageOf(context);
    return [...new Set([...before.keys(), ...latest.keys()])].filter((field) => {
      const old = before.get(field) ?? [];
      const now = latest.get(field) ?? [];
      return old.length !== now.length || old.some((item, at) => !Object.is(item, now[at]));
    });
  };
}

/** Calls `run`, which runs `action` with `context`. In the action's first runs, it reports each changed field. */
export function runWatched<T>(
  machine: AnyStateMachine,
  action: unknown,
  name: string,
  context: object,
  run: () => T,
  watcher: ContextWatcher,
): T {
  if (!isWatchedRun(machine, action, name)) return run();
  const changedFields = watchFields(context);
  const check = (describe: typeof describeChangeInPlace) => {
    for (const field of changedFields())
      watcher.onChangeInPlace(describe(nameOfAction(machine, action, name), machine.id, field));
  };
  try {
    const result = run();
    return isPromise(result) ? (result.finally(() => check(describeLateChange)) as T) : result;
  } finally {
    check(describeChangeInPlace);
  }
}

/** The private parts of XState's `enqueueActions`, whose `resolve` calls the app's function. */
interface Enqueuing {
  readonly collect?: unknown;
  resolve(scope: AnyActorScope, snapshot: AnyMachineSnapshot, ...rest: unknown[]): unknown;
}

const hooked = new WeakSet<object>();

/**
 * Watches the `enqueueActions` of a machine, which XState runs itself. `watcherOf` returns undefined for an actor that
 * is not watched, and must be the same in each call.
 */
export function watchEnqueuing(
  machine: AnyStateMachine,
  watcherOf: (scope: AnyActorScope) => ContextWatcher | undefined,
): void {
  if (hooked.has(machine)) return;
  hooked.add(machine);
  for (const given of actionsAndInvokesOf(machine)) {
    const action: Enqueuing = Object(given);
    const { collect, resolve } = action;
    if (!collect || hooked.has(action) || Object.isFrozen(action)) continue;
    hooked.add(action);
    action.resolve = (scope, snapshot, ...rest) => {
      const run = () => resolve(scope, snapshot, ...rest);
      const watcher = watcherOf(scope);
      return watcher ? runWatched(snapshot.machine, action, 'enqueueActions', snapshot.context, run, watcher) : run();
    };
  }
}
