import type { ActionTarget } from '@synod/protocol/internal';
import { activeStates } from '../chart/active.ts';
import { pathToState, transitionsByRef } from '../chart/lookup.ts';
import type { AppEvent } from './log.ts';

/** The names of a step's actions. XState does not report those made with `assign`, so the chart supplies them. */
function actionNames({ chart, from, to, taken, actions, error }: AppEvent): readonly string[] {
  if (!chart || error !== undefined) return actions;
  const [before, after] = [activeStates(chart, from), activeStates(chart, to)];
  const only = (ids: readonly string[], others: readonly string[]) =>
    ids.filter((id) => !others.includes(id)).flatMap((id) => pathToState(chart, id).slice(-1));
  const declared = [
    ...only(before, after)
      .reverse()
      .flatMap(({ exit }) => exit),
    ...taken.flatMap((ref) => transitionsByRef(chart).get(ref)?.transition.actions ?? []),
    ...only(after, before).flatMap(({ entry }) => entry),
  ];
  return [...declared, ...actions.filter((name) => !declared.includes(name) && name !== '(anonymous)')];
}

/** A step's actions, each with the actor that it concerned: `sendTo(poll)`. */
export function actionsOf(event: AppEvent): readonly string[] {
  const left = [...event.targets];
  const label = ({ action, name }: ActionTarget) => `${action}(${name})`;
  const labels = actionNames(event).flatMap((name) => {
    const at = left.findIndex(({ action }) => action === name);
    return at < 0 ? name : left.splice(at, 1).map(label);
  });
  return [...labels, ...left.map(label)];
}
