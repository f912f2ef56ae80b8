// Finds the errors that skipped actions are sure to throw. Repeating them under XState would run those actions.
import { ANY_FIELD } from '../../code/source.ts';
import { stepsTo } from '../../explore/search.ts';
import { NO_ERRORS } from '../../properties/errors.ts';
import { actionTitle } from '../../summary/actions.ts';
import type { Reference } from '../../summary/reference.ts';
import { routeOf } from '../guesses/invented-values.ts';
import type { App } from '../model/app.ts';
import { findingName } from '../model/finding-names.ts';
import { isMissing, skippedReadsOf } from '../model/missing-reads.ts';
import type { AppFinding } from '../model/result.ts';
import type { AppState } from '../model/state.ts';
import { followSteps, lastOf, reportOf, type TakenRun, withTimes } from '../search/confirm.ts';
import { inventedCauseOf } from './stuck-doubts.ts';

/** A part that no run fills may be filled by other code, as a ref of React is. One run cannot tell that. */
export function skippedErrorsOf(app: App, { mustBeFilled = true } = {}): readonly AppFinding[] {
  if (app.options.ignore?.includes('error')) return [];
  const { missingReads, sampleActors } = app.coverage;
  return [...missingReads.byPart.values()].flatMap(({ part, states }) => {
    const isFilled =
      missingReads.found.has(part.name) || sampleActors.some(({ snapshot }) => !isMissing(part, snapshot));
    for (const state of isFilled || !mustBeFilled ? states : []) {
      const defect = app.offRecord(() => defectAt(app, part, state));
      if (defect) return defect;
    }
    return [];
  });
}

function defectAt(app: App, part: Reference, { input, run: taken }: AppState): AppFinding | undefined {
  const run = withTimes(app, followSteps(app, input, stepsTo(taken)));
  const readsOf = (each: TakenRun) => skippedReadsOf(lastOf(each)).filter(({ isMissing }) => isMissing);
  const [read] = readsOf(run);
  // An earlier error, or the chosen result of a guard that the app provides later, may prevent this one.
  if (read?.part.name !== part.name || run.some(({ step }) => step?.guards)) return undefined;
  const isWritten = read.member.skippedChanges.some(
    ({ field, key }) =>
      [ANY_FIELD, part.path[2]].includes(field) && (key === undefined || part.parent?.name !== '0.context'),
  );
  const avoids = (other: TakenRun) => routeOf(other) === routeOf(run) && readsOf(other).length === 0;
  if (isWritten || inventedCauseOf(app, run, avoids)) return undefined;
  const message = `The action "${actionTitle(read.action.name)}" would throw: it reads into ${part.name.slice(2)}, which is null or undefined after this run.`;
  const name = findingName('error', `${actionTitle(read.action.name)} reads ${part.name.slice(2)}`);
  return { name, grade: 'violated', kind: 'error', property: NO_ERRORS, message, ...reportOf(run) };
}
