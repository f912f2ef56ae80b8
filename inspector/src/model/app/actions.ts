import type { Chart } from '@synod/protocol';
import type { ActionTarget } from '@synod/protocol/internal/trace';
import { activeStates, isDone } from '../chart/active.ts';
import { transitionsByRef } from '../chart/lookup.ts';
import { statesIn } from '../chart/states.ts';
import type { AppEvent } from './log.ts';
import { exitedBy, type Microstep } from './microsteps.ts';
import { referencedName } from './names.ts';

/** A microstep's exits, transitions and entries, in the order in which they run, each with its actions. */
function partsOf(chart: Chart, { from, to, taken }: Microstep): readonly (readonly [string, readonly string[]])[] {
  const before = activeStates(chart, from);
  const after = activeStates(chart, to);
  const transitions = taken.flatMap((ref) => transitionsByRef(chart).get(ref) ?? []);
  const exited = transitions.flatMap((placed) => exitedBy(chart, from, placed));
  const moved = statesIn(chart.root).filter(
    ({ id }) => exited.includes(id) || before.includes(id) !== after.includes(id),
  );
  // A machine that is done exits all its states.
  const ended = isDone(chart, to) ? statesIn(chart.root).filter(({ id }) => after.includes(id)) : [];
  return [
    ...moved.toReversed().flatMap(({ id, exit }) => (before.includes(id) ? [[`${id}#exit`, exit] as const] : [])),
    ...transitions.map(({ transition }) => [transition.ref, transition.actions] as const),
    ...moved.flatMap(({ id, entry }) => (after.includes(id) ? [[`${id}#entry`, entry] as const] : [])),
    ...ended.toReversed().map(({ id, exit }) => [`${id}#exit`, exit] as const),
  ];
}

/** The parts of a machine that a microstep ran, named as in `ActionPlace`. */
export const ownersOf = (chart: Chart, microstep: Microstep): readonly string[] =>
  partsOf(chart, microstep).map(([owner]) => owner);

/** The names of a step's actions. XState does not report those made with `assign`, so other data supplies them. */
function actionNames({ chart, microsteps, actions, error }: AppEvent): readonly string[] {
  if (!chart || error !== undefined) return actions;
  const declared = microsteps.flatMap((microstep) => [
    ...partsOf(chart, microstep).flatMap(([, names]) => names),
    ...(microstep.enqueued ?? []).map(({ name }) => name).filter((name) => name !== '(anonymous)'),
  ]);
  return [...declared, ...actions.filter((name) => !declared.includes(name) && name !== '(anonymous)')];
}

/** A step's actions, each with the actor that it concerned: `sendTo(poll)`. */
export function actionsOf(event: AppEvent): readonly string[] {
  const left = [...event.targets];
  const label = ({ action, name, actor }: ActionTarget) => `${action}(${referencedName(actor, name)})`;
  const labels = actionNames(event).flatMap((name) => {
    const at = left.findIndex(({ action }) => action === name);
    return at < 0 ? name : left.splice(at, 1).map(label);
  });
  return [...labels, ...left.map(label)];
}

/** The position of a named action that a step ran. */
export function definitionOf({ namedActions = [], microsteps }: AppEvent, action: string) {
  const known = [...namedActions, ...microsteps.flatMap(({ enqueued = [] }) => enqueued)];
  return known.find(({ name, definedAt }) => name === action && definedAt)?.definedAt;
}

/** Divides a step's actions. XState reports an action without an implementation, but skips it. */
export function actionsByResult(event: AppEvent): Record<'ran' | 'missing', readonly string[]> {
  const all = actionsOf(event);
  const missing = event.missingActions.filter((name) => all.includes(name));
  return { ran: all.filter((name) => !missing.includes(name)), missing };
}
