import type { AnyActorRef, AnyMachineSnapshot, EventObject } from 'xstate';
import { unlessPromise } from '../authoring/returned-promise.ts';
import {
  assign as xstateAssign,
  sendParent as xstateSendParent,
  sendTo as xstateSendTo,
  spawnChild as xstateSpawnChild,
  stopChild as xstateStopChild,
} from '../base/xstate.ts';
import type { ActionSource, ChartFunction, InvokeNode } from '../chart/nodes.ts';
import { passToActionExecutor, type RaiseOptions } from './builtins.ts';
import type { ActionInstruction } from './frame.ts';
import { actionArgsOf, type MacrostepFrame, type SpawnFunction } from './frame.ts';

// Actions that involve other actors need a live actor. This module delegates them to XState, one action at a time.
// Only `compileLogic` and the trees of actors import it, so other apps do not load it.

/**
 * The `resolve` of XState's built-in actions (5.33).
 * It returns the new snapshot, the resolved params, and further actions.
 */
type Resolve = (
  scope: unknown,
  snapshot: AnyMachineSnapshot,
  args: object,
  params: unknown,
  code: object,
  extra: { readonly internalQueue: EventObject[]; readonly deferredActorIds: readonly string[] | undefined },
) => readonly [AnyMachineSnapshot, unknown, readonly ActionSource[] | undefined];

type RetryResolve = (scope: unknown, snapshot: AnyMachineSnapshot, params: unknown) => void;

/** Resolves a built-in action with XState's code and passes it to the actor. Returns any further actions to run. */
function resolveBuiltInAction(frame: MacrostepFrame, code: ChartFunction, params: unknown): readonly ActionSource[] {
  const args = actionArgsOf(frame);
  const before = frame.snapshot();
  const extra = { internalQueue: frame.queue, deferredActorIds: frame.entering?.ids };
  const [after, given, further] = (code.resolve as Resolve)(frame.live, before, args, params, code, extra);
  if (typeof code.event === 'function') unlessPromise(Object(given).event, frame.system, 'The function of an event');
  if (after !== before) {
    frame.context = after.context;
    frame.children = after.children;
    frame.status = after.status;
    frame.changes++;
  }
  const { retryResolve } = code as { readonly retryResolve?: RetryResolve };
  if (retryResolve) frame.entering?.retries.push(() => retryResolve(frame.live, frame.snapshot(), given));
  if ('execute' in code) passToActionExecutor(frame, code.type ?? '', given, code.execute, args);
  return further ?? [];
}

const beginStateEntry = (frame: MacrostepFrame, ids: readonly string[]): void => {
  frame.entering = { ids, retries: [] };
};

const finishStateEntry = (frame: MacrostepFrame): void => {
  const { entering } = frame;
  frame.entering = undefined;
  for (const retry of entering?.retries ?? []) retry();
};

/** Stops a child by id like XState's `stopChild`, without the intermediate copy of the snapshot. */
const stopInvokeInstruction = ({ id }: InvokeNode): ActionInstruction => {
  const { execute } = xstateStopChild(id) as unknown as ChartFunction;
  return {
    params: undefined,
    action: (frame) => {
      const child = frame.children[id];
      if (child) frame.children = without(frame.children, child.id);
      frame.changes++;
      passToActionExecutor(frame, 'xstate.stopChild', child, execute, actionArgsOf(frame));
    },
  };
};

function without(children: MacrostepFrame['children'], id: string): MacrostepFrame['children'] {
  const kept: Record<string, AnyActorRef> = {};
  for (const each of Object.keys(children)) if (each !== id) kept[each] = children[each] as AnyActorRef;
  return kept as MacrostepFrame['children'];
}

/** Returns the action that starts an invoked actor. */
const startInvokeAction = (invoke: InvokeNode): ActionSource =>
  xstateSpawnChild(
    invoke.src as never,
    { ...invoke, syncSnapshot: Boolean(invoke.onSnapshot) } as never,
  ) as unknown as ChartFunction;

/** Stops the children of a machine that has ended. */
function stopAllChildren(frame: MacrostepFrame): void {
  for (const child of Object.values(frame.children))
    resolveBuiltInAction(frame, xstateStopChild(child as AnyActorRef) as unknown as ChartFunction, undefined);
}

const ASSIGN = xstateAssign({}) as unknown as { readonly resolve: Resolve };

/** Gets XState's `spawn` by running an otherwise empty `assign()`. */
function spawnFunctionOf(frame: MacrostepFrame): SpawnFunction {
  return (src, options) => {
    let made: unknown;
    const assignment = ({ spawn }: { readonly spawn: SpawnFunction }) => {
      made = spawn(src, options);
      return {};
    };
    const extra = { internalQueue: frame.queue, deferredActorIds: undefined };
    const [{ children }] = ASSIGN.resolve(
      frame.live,
      frame.snapshot(),
      actionArgsOf(frame),
      undefined,
      { assignment },
      extra,
    );
    frame.children = children;
    frame.changes++;
    return made;
  };
}

/** The methods of `enqueue` that involve other actors. */
const ACTOR_ACTION_CREATORS = {
  sendTo: xstateSendTo,
  sendParent: xstateSendParent,
  spawnChild: xstateSpawnChild,
  stopChild: xstateStopChild,
} as unknown as Readonly<
  Record<'sendTo' | 'sendParent' | 'spawnChild' | 'stopChild', (...args: unknown[]) => ChartFunction>
>;

export const LIVE_ACTORS = {
  actionCreators: ACTOR_ACTION_CREATORS,
  beginStateEntry,
  finishStateEntry,
  resolveBuiltInAction,
  spawnFunctionOf,
  startInvokeAction,
  stopAllChildren,
  stopInvokeInstruction,
};

export type LiveActors = typeof LIVE_ACTORS & {
  /** Takes the place of XState's `raise` with a `delay`. */
  raiseLater?(frame: MacrostepFrame, event: EventObject, options: RaiseOptions, params: unknown): void;
};
