import {
  contextFactoryOf,
  unlessThrown,
  VirtualEnvironment,
  withPlace,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { ActorView, SubjectState } from '../steps/subject.ts';
import { TEST_PLACE } from '../world/place.ts';

/** Returns a machine's initial context, or undefined if its factory throws. */
export function tryInitialContext(machine: AnyStateMachine, input: unknown): unknown {
  const factory = contextFactoryOf(machine);
  return factory ? unlessThrown(() => factory({ input })) : machine.config.context;
}

/** Returns the context of an actor's parent machine. */
export function parentContextOf({ path }: ActorView, world: SubjectState): unknown {
  const parent = path.split('/').slice(0, -1).join('/');
  const found = parent === '' ? undefined : world.actors.find((actor) => actor.path === parent);
  return found?.context ?? world.context;
}

/** Evaluates the machine's functions at virtual time 0, so that results do not depend on the date. */
export const atStart = <T>(ask: () => T): T =>
  withPlace(TEST_PLACE, () => withVirtualEnvironment(new VirtualEnvironment({ now: 0 }, 0), ask));
