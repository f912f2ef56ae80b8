import type { App } from '../app/model/app.ts';
import { type AppState, actorsIn } from '../app/model/state.ts';
import { appChoices } from '../app/steps/choices.ts';
import type { AppStep } from '../steps/app-step.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** Names a step without its payload. */
export function kindOf(step: AppStep): string {
  if ('send' in step) return step.send.type;
  if ('relay' in step) return step.event.type;
  return String('wait' in step ? step.wait : Object.keys(step));
}

/** Names the active states of all actors, without their contexts. */
export const positionOf = memoizeWeak((state: AppState): string =>
  [...new Set(actorsIn(state).map(({ snapshot }) => JSON.stringify(snapshot.value)))].join(),
);

/** A callback cannot repeat each of its events. */
export function isOffered(app: App, state: AppState, step: AppStep): boolean {
  if (!('relay' in step)) return true;
  const all = [...appChoices(app, state).values()].flat();
  return all.some((each) => 'relay' in each && each.relay === step.relay && each.event.type === step.event.type);
}
