// The built-in actions that a tree carries out in its own way. Its children are `TreeActor`s, and its scheduler
// computes the delays. XState would raise an event at once if its delay is no number, even for an `after`.

import type { AnyActorLogic, AnyActorRef, AnyStateMachine, EventObject } from 'xstate';
import type { ActionSource, ChartFunction } from '../chart/nodes.ts';
import { LIVE_ACTORS, type LiveActors } from '../step/actors.ts';
import { passToActionExecutor, type RaiseOptions } from '../step/builtins.ts';
import { actionArgsOf, type MacrostepFrame, type SpawnFunction } from '../step/frame.ts';
import { type ActorOptions, asRef, STOPPED, type TreeActor } from './actor.ts';
import { AFTER_TIMER_PREFIX } from './delays.ts';

const INLINE_SRC = /^xstate\.invoke\.(\d+)\.(.*)/;

/** Finds a logic by its name in `setup({ actors })`, or by the name that XState gives to an inline one. */
export function logicNamed(machine: AnyStateMachine, src: string | AnyActorLogic): AnyActorLogic | undefined {
  if (typeof src !== 'string') return src;
  const [, index, stateId] = INLINE_SRC.exec(src) ?? [];
  if (stateId === undefined) return machine.implementations.actors[src] as AnyActorLogic | undefined;
  return Object([machine.getStateNodeById(stateId).config.invoke].flat()[Number(index)]).src;
}

const selfOf = (frame: MacrostepFrame): TreeActor => frame.self as TreeActor;

/** Adds a child to the macrostep. It is listed under the key that `keyOf` returns. */
function addChild(
  frame: MacrostepFrame,
  logic: AnyActorLogic,
  given: ActorOptions,
  keyOf: (child: TreeActor) => unknown,
) {
  const { context, event } = frame;
  const { id, src, systemId, syncSnapshot } = given;
  const parent = selfOf(frame);
  const input = typeof given.input === 'function' ? given.input({ context, event, self: parent }) : given.input;
  const child = parent.system.createActor(logic, { id, src, parent, input, systemId, syncSnapshot });
  frame.children = { ...frame.children, [String(keyOf(child))]: asRef(child) as AnyActorRef };
  frame.changes++;
  return child;
}

function startUnlessStopped(child: TreeActor): void {
  if (child._processingStatus !== STOPPED) child.start();
}

function spawnFunctionOf(frame: MacrostepFrame): SpawnFunction {
  return (given, options) => {
    const src = given as string | AnyActorLogic;
    const logic = logicNamed(frame.machine, src);
    if (!logic) throw new Error(`Actor logic '${src}' not implemented in machine '${frame.machine.id}'`);
    const child = addChild(frame, logic, { ...(options as ActorOptions), src }, ({ id }) => id);
    selfOf(frame).defer(() => startUnlessStopped(child));
    return child;
  };
}

function spawnChild(frame: MacrostepFrame, logic: AnyActorLogic, action: ChartFunction): void {
  const { src, systemId, input, syncSnapshot, id: given } = action as ActorOptions & { readonly id?: unknown };
  const args = actionArgsOf(frame);
  const id = typeof given === 'function' ? (given as (args: object) => string)(args) : given;
  // XState lists a child without an id under the key "undefined".
  const child = addChild(frame, logic, { id, src, input, systemId, syncSnapshot }, () => id);
  const params = { id: given, systemId, actorRef: child, src, input: child.options.input };
  passToActionExecutor(
    frame,
    'xstate.spawnChild',
    params,
    () => child._parent?.defer(() => startUnlessStopped(child)),
    args,
  );
}

/** The resolved parameters of `raise` and `sendTo`. */
interface Sending {
  readonly to?: TreeActor;
  readonly event: EventObject;
  readonly id: string | undefined;
}

/** Computes a delay. Returns its length, and the function that executes its action, unless there is no delay. */
function timerOf(frame: MacrostepFrame, delay: unknown, params: unknown, isAfter: boolean) {
  const { context } = frame;
  const source = selfOf(frame);
  const { scheduler } = source.system;
  const timing = scheduler.timingOf(frame.machine, delay, [actionArgsOf(frame), params], isAfter);
  if (!timing) return undefined;
  const execute = (_: unknown, sending: unknown) => {
    // The target of a `sendTo` may be a child that its state invokes later.
    const start = ({ to = source, event, id }: Sending) =>
      scheduler.start({ source, target: to, event }, timing, id, context);
    source.defer(() => start(sending as Sending));
  };
  return { delay: timing.delayMs, execute };
}

function raiseLater(frame: MacrostepFrame, event: EventObject, { id, delay }: RaiseOptions, params: unknown): void {
  const timer = timerOf(frame, delay, params, String(event.type).startsWith(AFTER_TIMER_PREFIX));
  if (!timer) frame.queue.push(event);
  passToActionExecutor(frame, 'xstate.raise', { event, id, delay: timer?.delay }, timer?.execute, actionArgsOf(frame));
}

function resolveBuiltInAction(frame: MacrostepFrame, action: ChartFunction, params: unknown): readonly ActionSource[] {
  const logic = action.type === 'xstate.spawnChild' && logicNamed(frame.machine, Object(action).src);
  if (logic) {
    spawnChild(frame, logic, action);
    return [];
  }
  if (action.delay === undefined) return LIVE_ACTORS.resolveBuiltInAction(frame, action, params);
  const delayed = { ...action, delay: undefined, ...timerOf(frame, action.delay, params, false) };
  return LIVE_ACTORS.resolveBuiltInAction(frame, delayed as ChartFunction, params);
}

export const TREE_ACTORS: LiveActors = { ...LIVE_ACTORS, resolveBuiltInAction, spawnFunctionOf, raiseLater };
