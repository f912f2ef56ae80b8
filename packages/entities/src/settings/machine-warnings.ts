import { machineAndDescendants } from '@synod/statechart/internal';
import { builtInStartOf } from '@synod/statechart/internal/host';
import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from 'xstate';

const withSubstates = (state: AnyStateNode): AnyStateNode[] => [
  state,
  ...Object.values<AnyStateNode>(state.states).flatMap(withSubstates),
];

const labelsOf = (states: readonly AnyStateNode[]): string =>
  states.map(({ path }) => (path.length > 0 ? JSON.stringify(path.join('.')) : 'the root')).join(', ');

function sharedIdsOf(machine: AnyStateMachine): string[] {
  const byId = new Map<string, AnyStateNode[]>();
  for (const state of withSubstates(machine.root)) byId.set(state.id, [...(byId.get(state.id) ?? []), state]);
  return [...byId]
    .filter(([, states]) => states.length > 1)
    .map(([id, states]) => `${JSON.stringify(id)} in the machine "${machine.id}" (${labelsOf(states)})`);
}

/** The names of a machine's actors whose logic comes from XState, but has a `start` of the app. */
function wrappedActorsOf(machine: AnyStateMachine): string[] {
  const inline = withSubstates(machine.root).flatMap(({ config, invoke }) =>
    [config.invoke ?? []].flat().map(({ src }, index) => [invoke[index]?.id, src]),
  );
  const actors = [...Object.entries(machine.implementations.actors), ...inline] as [
    string,
    AnyActorLogic | undefined,
  ][];
  return actors
    .filter(([, logic]) => typeof logic?.config === 'function' && logic.start && !builtInStartOf(logic))
    .map(([name]) => JSON.stringify(name));
}

/** Logs the parts of a machine that work under `createActor`, but not in an entity. */
export function warnOfUnfitStates(
  name: string,
  machine: AnyStateMachine,
  log: { warn(code: string, text: string): void },
): void {
  const shared = machineAndDescendants(machine).flatMap(sharedIdsOf);
  if (shared.length > 0)
    log.warn(
      'ENTITY_INVALID',
      `States of the entities "${name}" share an id: ${shared.join('; ')}. A stored entity refers to states by id, so it may be parked when it is loaded; give each state its own id.`,
    );
  const wrapped = machineAndDescendants(machine).flatMap(wrappedActorsOf);
  if (wrapped.length > 0)
    log.warn(
      'ENTITY_ACTOR_WRAPPED',
      `Actors of the entities "${name}" have a start function that is not XState's (${wrapped.join(', ')}). They run as they are, so such a promise has no retries or limits, and is called again if the step that takes its result fails; wrap the function that you give to fromPromise instead.`,
    );
  // A parent may send the event to its child, so the routes of child machines work.
  const routed = withSubstates(machine.root).filter(({ config }) => config.route);
  if (routed.length > 0)
    log.warn(
      'ENTITY_INVALID',
      `States of the entities "${name}" have a route (${labelsOf(routed)}), but an entity refuses the event "xstate.route" from outside; add a transition with an event of your own.`,
    );
}
