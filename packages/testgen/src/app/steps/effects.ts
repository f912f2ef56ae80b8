import type { AnyStateMachine } from 'xstate';
import type { Callable } from '../../code/source.ts';
import { functionsByUse } from '../../summary/outer-state.ts';
import { outsideCallsOf } from '../../summary/summary.ts';
import type { App } from '../model/app.ts';
import { findingName } from '../model/finding-names.ts';
import type { AppFinding } from '../model/result.ts';

/** Lists the functions that a check always runs: all but custom actions and the code of actors. */
export const runningFunctionsOf = ({ rootsAndSpawned }: Pick<App, 'rootsAndSpawned'>): readonly Callable[] =>
  rootsAndSpawned.map(functionsByUse).flatMap(({ run, starts }) => [...run, ...starts]);

/** Lists the calls that may act outside the machine, each with its function. */
function effectsOf(app: App): readonly { readonly fn: Callable; readonly call: string }[] {
  const contexts = [...new Set(app.coverage.sampleActors.map(({ snapshot }) => snapshot.context))];
  const skipped = [...app.members.values()].flatMap(({ assignmentsSkipped }) => [...assignmentsSkipped]);
  const running = runningFunctionsOf(app).filter((fn) => !skipped.includes(fn));
  return running.flatMap((fn) => outsideCallsOf(fn, contexts).map((call) => ({ fn, call })));
}

export function warningsOfEffects(app: App): readonly AppFinding[] {
  const effects = app.options.ignore?.includes('effect') ? [] : effectsOf(app);
  const open = effects.map(({ call }) => call).filter((call) => !app.accepts(findingName('effect', call)));
  const shared = { grade: 'warning', kind: 'effect', cause: 'effect', message: describeEffects(open) } as const;
  return effects.map(({ fn, call }) => {
    const name = findingName('effect', call);
    if (!app.findingPlaces.has(name)) app.findingPlaces.set(name, fn);
    return { name, ...shared, steps: [], story: [] };
  });
}

/** Warns of the effects that the code of a machine shows without a search. */
export function effectNotesOf(machine: AnyStateMachine): readonly string[] {
  const calls = runningFunctionsOf({ rootsAndSpawned: [machine] }).flatMap((fn) => outsideCallsOf(fn));
  return calls.length > 0 ? [`Warning: ${describeEffects(calls)}`] : [];
}

const describeEffects = (calls: readonly string[]): string =>
  `A guard or assignment calls ${[...new Set(calls)].join(', ')}. Such code really runs, many times and with invented values. Move each effect into a custom action.`;
