import type { Callable } from '../code/source.ts';
import { functionsByUse } from '../influence/outer-state.ts';
import { outsideCallsOf } from '../influence/summary.ts';
import type { App } from './app.ts';
import type { AppWarning } from './result.ts';

/** Lists the functions that a check always runs: all but custom actions and the code of actors. */
export const runningFunctionsOf = ({ roots }: App): readonly Callable[] =>
  roots.map(functionsByUse).flatMap(({ run, starts }) => [...run, ...starts]);

export const functionsWithEffectsOf = (app: App): readonly Callable[] =>
  runningFunctionsOf(app).filter((fn) => outsideCallsOf(fn).length > 0);

export function warningsOfEffects(app: App): readonly AppWarning[] {
  const calls = [...new Set(functionsWithEffectsOf(app).flatMap(outsideCallsOf))];
  if (calls.length === 0 || app.options.ignore?.includes('effect')) return [];
  const message = `A guard or assignment calls ${calls.join(', ')}. Such code really ran, many times and with invented values. Move each effect into a custom action, which the check does not run.`;
  return [{ kind: 'effect', message, steps: [], story: [] }];
}
