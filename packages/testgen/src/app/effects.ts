import type { Callable } from '../code/source.ts';
import { functionsByUse } from '../influence/outer-state.ts';
import { outsideCallsOf } from '../influence/summary.ts';
import type { App } from './app.ts';
import type { AppWarning } from './result.ts';

/** Lists the functions that a check always runs: all but custom actions and the code of actors. */
export const runningFunctionsOf = ({ roots }: App): readonly Callable[] =>
  roots.map(functionsByUse).flatMap(({ run, starts }) => [...run, ...starts]);

/** Lists the actors in the states that the search has kept as examples. */
export const sampleActorsOf = ({ coverage }: App) =>
  [...coverage.landmarks]
    .flatMap(({ worlds }) => [...worlds.values()])
    .flatMap(({ open }) => [...open.actors.values()]);

/** Lists the calls that may act outside the machine, each with its function. */
export function effectsOf(app: App): readonly { readonly fn: Callable; readonly call: string }[] {
  const contexts = [...new Set(sampleActorsOf(app).map(({ snapshot }) => snapshot.context))];
  const skipped = [...app.members.values()].flatMap(({ assignmentsSkipped }) => [...assignmentsSkipped]);
  const running = runningFunctionsOf(app).filter((fn) => !skipped.includes(fn));
  return running.flatMap((fn) => outsideCallsOf(fn, contexts).map((call) => ({ fn, call })));
}

export function warningsOfEffects(app: App): readonly AppWarning[] {
  const calls = [...new Set(effectsOf(app).map(({ call }) => call))];
  if (calls.length === 0 || app.options.ignore?.includes('effect')) return [];
  const message = `A guard or assignment calls ${calls.join(', ')}. Such code really ran, many times and with invented values. Move each effect into a custom action, which the check does not run.`;
  return [{ kind: 'effect', message, steps: [], story: [] }];
}
