import type { EventObject } from 'xstate';
import { timerEffectOf, toEmitEffect } from '../authoring/effects.ts';
import { unlessPromise } from '../authoring/returned-promise.ts';
import { assert } from '../base/assert.ts';
import { cancel as xstateCancel, emit as xstateEmit, raise as xstateRaise } from '../base/xstate.ts';
import type { ChartFunction } from '../chart/nodes.ts';
import { actionArgsOf, type MacrostepFrame, type SpawnFunction } from './frame.ts';

// XState's built-in actions.
// In a pure step they produce the same effects as `createEngine`; in a live actor, XState executes them.

type Execute = ChartFunction['execute'];

const executeOf = (action: unknown): Execute => (action as ChartFunction).execute;

const EXECUTE = {
  emit: executeOf(xstateEmit({ type: '' })),
  raise: executeOf(xstateRaise({ type: '' })),
  cancel: executeOf(xstateCancel('')),
};

/** Passes a resolved action to the live actor, which reports it to inspectors and executes it. */
export function passToActionExecutor(
  frame: MacrostepFrame,
  type: string,
  params: unknown,
  execute: Execute,
  info: object,
): void {
  const { live } = frame;
  live?.actionExecutor({ type, info, params, exec: execute?.bind(null, live, params) } as never);
}

/** Evaluates an action's argument, which is a function or a plain value. */
const evaluate = (expression: unknown, frame: MacrostepFrame, params: unknown): unknown =>
  typeof expression === 'function' ? expression(actionArgsOf(frame), params) : expression;

const eventOf = (expression: unknown, frame: MacrostepFrame, params: unknown): EventObject =>
  unlessPromise(evaluate(expression, frame, params) as EventObject, frame.system, 'The function of an event');

/** Implements `assign()`. The assignment is a function, or an object whose fields may be functions. */
export function runAssign(frame: MacrostepFrame, assignment: unknown, params: unknown, spawn: SpawnFunction): void {
  const { context, event, self, system } = frame;
  if (!context) {
    throw new Error('Cannot assign to undefined `context`. Ensure that `context` is defined in the machine config.');
  }
  const update =
    typeof assignment === 'function'
      ? assignment({ context, event, spawn, self, system }, params)
      : fieldsOf(assignment as object, () => ({ context, event, spawn, self, system }), params);
  mergeIntoContext(frame, update);
}

/** Merges computed fields into the context. */
export function mergeIntoContext(frame: MacrostepFrame, fields: object): void {
  frame.context = frame.contexts.merge(frame.context, fields, frame.live);
  frame.changes++;
}

function fieldsOf(assignment: object, args: () => object, params: unknown): object {
  if (!hasFunction(assignment)) return assignment;
  const given = args();
  const made: Record<string, unknown> = {};
  for (const field of Object.keys(assignment)) {
    const value: unknown = assignment[field as keyof typeof assignment];
    made[field] = typeof value === 'function' ? value(given, params) : value;
  }
  return made;
}

function hasFunction(fields: object): boolean {
  for (const field in fields) if (typeof fields[field as keyof typeof fields] === 'function') return true;
  return false;
}

export function runEmit(frame: MacrostepFrame, expression: unknown, params: unknown): void {
  const event = eventOf(expression, frame, params);
  if (frame.live) return passToActionExecutor(frame, 'xstate.emit', { event }, EXECUTE.emit, actionArgsOf(frame));
  frame.effects.push(toEmitEffect(event));
}

/**
 * The options of `raise()`. `delay` is a name, a function or milliseconds. Without it, the event is raised in the
 * current step.
 */
export interface RaiseOptions {
  readonly id?: string | undefined;
  readonly delay?: unknown;
}

export function runRaise(
  frame: MacrostepFrame,
  expression: unknown,
  options: RaiseOptions,
  params: unknown,
  raiseLater?: (frame: MacrostepFrame, event: EventObject, options: RaiseOptions, params: unknown) => void,
): void {
  if (typeof expression === 'string') {
    throw new Error(`Only event objects may be used with raise; use raise({ type: "${expression}" }) instead`);
  }
  const event = eventOf(expression, frame, params);
  const { id, delay: given } = options;
  if (raiseLater && given !== undefined) return raiseLater(frame, event, options, params);
  const delay = evaluate(
    typeof given === 'string' ? frame.machine.implementations.delays[given] : given,
    frame,
    params,
  );
  if (typeof delay !== 'number') frame.queue.push(event);
  if (frame.live)
    return passToActionExecutor(frame, 'xstate.raise', { event, id, delay }, EXECUTE.raise, actionArgsOf(frame));
  const timer = timerEffectOf(frame.machine.id, { event, id, delay }, frame.isApp);
  if (timer) frame.effects.push(timer);
}

export function runCancel(frame: MacrostepFrame, expression: unknown, params: unknown): void {
  const sendId = evaluate(expression, frame, params) as string;
  if (frame.live) return passToActionExecutor(frame, 'xstate.cancel', { sendId }, EXECUTE.cancel, actionArgsOf(frame));
  frame.effects.push({ kind: 'cancelTimer', id: sendId });
}

/** Runs a custom action. Only a live actor can do this; a pure step throws. */
export function runCustomAction(
  machineId: string,
  frame: MacrostepFrame,
  type: string,
  params: unknown,
  code: ChartFunction | undefined,
): void {
  if (frame.live) {
    frame.live.actionExecutor({ type, info: actionArgsOf(frame), params, exec: code } as never);
    return;
  }
  assert(
    false,
    `${machineId}: action "${type}" has side effects, which a pure step does not allow; change the context with assign(), and use send() or emit() to reach the host`,
  );
}

export function runLog(
  machineId: string,
  frame: MacrostepFrame,
  { value, label, execute: run }: ChartFunction,
  given: unknown,
): void {
  const params = { value: evaluate(value, frame, given), label };
  if (frame.live) passToActionExecutor(frame, 'xstate.log', params, run, actionArgsOf(frame));
  else runCustomAction(machineId, frame, 'xstate.log', params, undefined);
}
