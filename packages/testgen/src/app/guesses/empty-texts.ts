// Code often takes an empty text for a missing value, and a program that makes an id or a token never sends one.
import { isPlain } from '@synod/protocol/internal/values';
import type { Part } from '../../payloads/vary.ts';
import { valueText } from '../../values/cycles.ts';
import { mapFields } from '../../values/map-fields.ts';
import type { App } from '../model/app.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import { type Guess, type Suspect, violationKey } from '../search/search.ts';
import { isComparedWithEmpty } from './compared-texts.ts';
import { guessOfValue, type InventedSource, inventedValuesOf, undescribedStepsOf } from './invented-values.ts';
import { partAt, partsIn } from './parts.ts';

/** This text differs from the samples, so that an item which gets it stays distinct. */
const SPARE_TEXT = 'text-0';

export function withoutEmptyTexts(value: unknown): unknown {
  if (value === '') return SPARE_TEXT;
  const hasAny = isPlain(value) && partsIn(value).some((part) => part.value === '');
  return hasAny ? mapFields(value, withoutEmptyTexts) : value;
}

/** This repair applies to all values, and not only to those of one key of the cases. */
export const fillEmptyTexts = (value: unknown): readonly unknown[] => [withoutEmptyTexts(value)];

const hasViolation = (run: TakenRun, { violation }: Suspect): boolean =>
  run.some(({ violations }) => violations.some((each) => violationKey(each) === violationKey(violation)));

/** Fills the invented empty texts in the steps of a suspect, if it needs none of them. A reader would blame them. */
export function withoutNeedlessEmptyTexts(app: App, suspect: Suspect): Suspect {
  if (suspect.isStuck || suspect.seed !== undefined) return suspect;
  const run = followSteps(app, suspect.input, suspect.steps);
  const steps = [...stepsOf(run)];
  for (const { index, step, field, value } of undescribedStepsOf(app, run))
    if (withoutEmptyTexts(value) !== value) steps[index] = { ...step, [field]: withoutEmptyTexts(value) };
  const again = followSteps(app, suspect.input, steps);
  const isSame = again.length === run.length && hasViolation(again.slice(-1), suspect);
  return isSame && !hasViolation(again.slice(0, -1), suspect) ? { ...suspect, steps } : suspect;
}

/**
 * Finds the invented empty texts without which a run keeps its rule. One is a guess if a guard compares its field
 * with `''`, because the machine then uses that text for "none". Otherwise it is no guess if it decides the transition
 * of its step, or if it comes from outside and breaks a rule that a missing value would keep.
 */
export function emptyTextIn(app: App, suspect: Suspect, run: TakenRun): Guess | undefined {
  const steps = [...stepsOf(run)];
  const violates = (other: TakenRun) => hasViolation(other, suspect);
  // The end of a run does not show that a goal is missed.
  const canTry = !suspect.isStuck && violates(run);
  const isExpected = ({ field, index = -1, runWith }: InventedSource, { replace }: Part) => {
    const takenIn = (each: TakenRun) => valueText(each[index + 1]?.members.map(({ result }) => result?.transitions));
    const withText = runWith(replace(SPARE_TEXT));
    if (isComparedWithEmpty(app, withText, SPARE_TEXT, index)) return false;
    if (takenIn(withText) !== takenIn(run)) return true;
    return field === 'send' && !violates(runWith(replace(null)));
  };
  let { input } = lastOf(run).state;
  let guess: Guess | undefined;
  for (const source of inventedValuesOf(app, run)) {
    const paths = partsIn(source.value)
      .filter((part) => part.value === '' && !(canTry && isExpected(source, part)))
      .map(({ path }) => path);
    if (paths.length === 0) continue;
    const filled = paths.reduce((whole, path) => partAt(whole, path)?.replace(SPARE_TEXT), source.value);
    if (source.index === undefined) input = filled;
    else steps[source.index] = { ...(source.choice as (typeof steps)[number]), [source.field]: filled };
    guess ??= guessOfValue(source, paths, fillEmptyTexts, 'an empty text');
  }
  return guess && !(canTry && violates(followSteps(app, input, steps))) ? guess : undefined;
}
