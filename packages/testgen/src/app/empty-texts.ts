// Code often takes an empty text for a missing value, and a program that makes an id or a token never sends one.
import { isPlain } from '@synod/protocol/internal/values';
import type { Part } from '../payloads/vary.ts';
import { valueText } from '../values/cycles.ts';
import { mapFields } from '../values/map-fields.ts';
import type { App } from './app.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from './confirm.ts';
import { guessOfValue, type InventedSource, inventedValuesOf } from './invented-values.ts';
import { partAt, partsIn } from './parts.ts';
import { type Guess, type Suspect, violationKey } from './search.ts';

/** This text differs from the samples, so that an item which gets it stays distinct. */
const SPARE_TEXT = 'text-0';

export function withoutEmptyTexts(value: unknown): unknown {
  if (value === '') return SPARE_TEXT;
  const hasAny = isPlain(value) && partsIn(value).some((part) => part.value === '');
  return hasAny ? mapFields(value, withoutEmptyTexts) : value;
}

/** This repair applies to all values, and not only to those of one key of the cases. */
export const fillEmptyTexts = (value: unknown): readonly unknown[] => [withoutEmptyTexts(value)];

/**
 * Finds the invented empty texts without which a run keeps its rule. One is no guess if a guard of its step asks for it,
 * or if it comes from outside and breaks a rule that a missing value would keep.
 */
export function emptyTextIn(app: App, { violation, isStuck }: Suspect, run: TakenRun): Guess | undefined {
  const steps = [...stepsOf(run)];
  const violates = (other: TakenRun) =>
    other.some(({ violations }) => violations.some((each) => violationKey(each) === violationKey(violation)));
  // The end of a run does not show that a goal is missed.
  const canTry = !isStuck && violates(run);
  const isExpected = ({ field, index = -1, runWith }: InventedSource, { replace }: Part) => {
    const takenIn = (each: TakenRun) => valueText(each[index + 1]?.members.map(({ result }) => result?.transitions));
    if (takenIn(runWith(replace(SPARE_TEXT))) !== takenIn(run)) return true;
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
