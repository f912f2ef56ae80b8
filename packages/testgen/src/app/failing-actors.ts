import { activeStates, fitsDescriptor, type PureActorState } from '@synod/statechart/internal';
import { isCallable } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { canReject } from '../summary/summary.ts';
import type { LazySubjectState } from '../world/world.ts';
import { parentIn } from './member.ts';

/**
 * Whether an actor without cases can fail. Most observables, such as timers and DOM events, never do. A handler for
 * the error shows that an actor can, even if its code cannot: that code may be a placeholder for `provide`.
 */
export function canFail(actor: PureActorState, world: LazySubjectState): boolean {
  const code = tryReadProperty(actor.ref.logic, 'config');
  if (actor.kind === 'other' || hasErrorHandler(actor, world)) return true;
  return actor.kind === 'promise' && (!isCallable(code) || canReject(code));
}

function hasErrorHandler({ ref, kind }: PureActorState, world: LazySubjectState): boolean {
  const parent = parentIn(world, ref);
  if (!parent) return false;
  const descriptors = activeStates(parent.snapshot).flatMap(({ transitions }) => [...transitions.keys()]);
  if (descriptors.some((each) => fitsDescriptor(`xstate.error.actor.${ref.id}`, each))) return true;
  return (kind === 'promise' || kind === 'machine') && hasErrorHandler(parent, world);
}
