import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { SynodError } from '../errors.ts';
import { describeReturnedAction, isReturnedAction } from '../returned-action.ts';
import { KEEPER, synchronous, unlessPromise } from '../returned-promise.ts';
import { actionsAndInvokesOf } from '../supported.ts';
import type { ContextKeeper } from './context-keeper.ts';
import { checkGuard } from './synchronous-guards.ts';

// Shows each new context to its keeper before the next action of the step can change it in place.

/** Undefined for an actor that is not stored. */
const keeperOf = (scope: AnyActorScope | undefined): ContextKeeper | undefined => Object(scope?.system)[KEEPER];

/** Makes the context of a compiled `assign`. Unlike the faster `ContextMerger`, it keeps fields with symbol keys. */
export function mergeContext(before: object, change: object | null | undefined, scope?: AnyActorScope): object {
  const context = Object.assign({}, before, unlessPromise(change, scope?.system, 'An assign'));
  keeperOf(scope)?.assigned(before, context);
  return context;
}

type Resolution = [AnyMachineSnapshot, unknown, (readonly unknown[])?];

type AppFunction = (...args: unknown[]) => unknown;

/** The private parts of XState's actions (5.19 to 5.33). */
interface Assigning {
  readonly assignment?: AppFunction | object;
  /** Set for `enqueueActions`, whose `resolve` returns further actions. */
  readonly collect?: AppFunction;
  /** Set for `raise`, `emit` and `sendTo`. */
  readonly event?: unknown;
  resolve(
    scope: AnyActorScope,
    snapshot: AnyMachineSnapshot,
    args: object,
    params: unknown,
    options: object,
    extra: object,
  ): Resolution;
}

const hooked = new WeakSet<object>();

/** Under `createActor`, the actions of the machine behave as before. */
export function hookAssigns(machine: AnyStateMachine): void {
  if (hooked.has(machine)) return;
  hooked.add(machine);
  actionsAndInvokesOf(machine).forEach(hookAction);
}

function hookAction(given: unknown): void {
  const action: Assigning = Object(given);
  const { resolve, assignment, collect, event } = action;
  const makesEvent = typeof event === 'function';
  if (!resolve || !(assignment || collect || makesEvent) || hooked.has(action) || Object.isFrozen(action)) return;
  hooked.add(action);
  action.resolve = (scope, snapshot, args, params, options, extra) => {
    const keeper = keeperOf(scope);
    const resolveWith = (own: object) => resolve(scope, snapshot, args, params, own, extra);
    if (!keeper) return resolveWith(options);
    if (makesEvent) {
      const result = resolveWith(options);
      synchronous(Object(result[1]).event, 'The function of an event');
      return result;
    }
    if (collect) {
      const result = resolveEnqueuing(collect, resolveWith, snapshot.machine, scope.system);
      keeper.noteCode();
      return result;
    }
    const compute: AppFunction = (...given) => synchronous((assignment as AppFunction)(...given), 'An assign');
    const result = resolveWith(typeof assignment === 'function' ? { assignment: compute } : options);
    keeper.assigned(snapshot.context, result[0].context);
    return result;
  };
}

/** @throws SynodError `ACTION_RETURNED` if the app's function returns an action that it has not enqueued. */
function resolveEnqueuing(
  collect: AppFunction,
  resolve: (options: object) => Resolution,
  machine: AnyStateMachine,
  system: unknown,
): Resolution {
  let returned: unknown;
  const result = resolve({
    collect: (args: { check: AppFunction }, params: unknown) => {
      const check = (guard: unknown) => checkGuard(machine, args.check, guard);
      returned = unlessPromise(collect({ ...args, check }, params), system, 'The function of enqueueActions');
    },
  });
  const enqueued = result[2] ?? [];
  if (returned && isReturnedAction([returned].flat().filter((each) => !enqueued.includes(each))))
    throw new SynodError(
      'ACTION_RETURNED',
      describeReturnedAction('enqueueActions', machine.id, 'pass it to enqueue()'),
    );
  enqueued.forEach(hookAction);
  return result;
}
