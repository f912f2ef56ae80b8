import { activeStates, fitsDescriptor, isSqlActor, type PureActorState } from '@synod/statechart/internal';
import { codeOfLogic } from '../../code/actor-code.ts';
import { isCallable } from '../../code/source.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { hasOnlyOwnErrors } from '../../summary/own-errors.ts';
import { canReject } from '../../summary/rejections.ts';
import { showsStreamError } from '../../summary/stream-errors.ts';
import { summaryOf } from '../../summary/summary.ts';
import type { LazySubjectState } from '../../world/world.ts';
import { parentIn } from '../model/member.ts';

/**
 * Whether an actor without cases can fail. Most observables, such as timers and DOM events, never do, so their code
 * must show it. A handler for the error shows that an actor can, even if its code cannot: that code may be a
 * placeholder for `provide`. A transaction can fail outside its code.
 */
export function canFail(actor: PureActorState, world: LazySubjectState): boolean {
  const code = codeOfLogic(actor.ref.logic);
  if (actor.kind === 'other' || isSqlActor(actor.ref.logic) || hasErrorHandler(actor, world)) return true;
  if (actor.kind === 'observable' || actor.kind === 'events') return isCallable(code) && showsStreamError(code);
  return actor.kind === 'promise' && (!isCallable(code) || canReject(code));
}

export function hasErrorHandler({ ref, kind }: PureActorState, world: LazySubjectState): boolean {
  const parent = parentIn(world, ref);
  if (!parent) return false;
  const descriptors = activeStates(parent.snapshot).flatMap(({ transitions }) => [...transitions.keys()]);
  if (descriptors.some((each) => fitsDescriptor(`xstate.error.actor.${ref.id}`, each))) return true;
  return (kind === 'promise' || kind === 'machine') && hasErrorHandler(parent, world);
}

const PLAIN_ERROR = new Error('failed');

/** Whether a step fails with a plain `Error`, and its actor does not build all its errors itself. */
function isPlainRejection(step: AppStep, { kind, ref }: PureActorState): boolean {
  if (!('fail' in step) || Object(step.error).constructor !== Error || Object.keys(step.error as Error).length > 0)
    return false;
  // Other messages, such as JSON, were chosen for the code that reads them.
  if (!/^[a-z ]+$/i.test((step.error as Error).message)) return false;
  const code = codeOfLogic(ref.logic);
  return kind !== 'promise' || isSqlActor(ref.logic) || !isCallable(code) || !hasOnlyOwnErrors(code);
}

/** Whether such a failure is no guess, because the code calls `fetch` or creates an `Error` itself. */
export function isCertainRejection(step: AppStep, actor: PureActorState): boolean {
  if (!isPlainRejection(step, actor)) return false;
  const code = codeOfLogic(actor.ref.logic);
  if (actor.kind !== 'promise' || isSqlActor(actor.ref.logic) || !isCallable(code)) return true;
  const globals = [...summaryOf(code).reads].filter(([{ origin }]) => origin === 'global');
  return globals.some(([{ path }, { fn }]) => path.includes('fetch') || (path[0] === 'Error' && fn === code));
}

/** Adds a plain `Error` to the inferred failures of an actor, which have every field that its handlers read. */
export function withPlainRejection(failures: readonly AppStep[], actor: PureActorState): readonly AppStep[] {
  const plain = { fail: actor.path, error: PLAIN_ERROR };
  const isMissing = isPlainRejection(plain, actor) && !failures.some((each) => isPlainRejection(each, actor));
  return isMissing ? [...failures, plain] : failures;
}
