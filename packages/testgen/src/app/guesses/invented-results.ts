// Decides whether a violation rests on a result that the check has invented for a promise.
import { explainProperty } from '../../properties/explain.ts';
import type { MachineViolation } from '../../properties/property.ts';
import type { App } from '../model/app.ts';
import type { AppFailure } from '../model/result.ts';
import { followSteps, lastOf, type TakenRun } from '../search/confirm.ts';
import { runEndOf } from '../steps/properties.ts';
import { type InventedSource, inventedValuesOf } from './invented-values.ts';
import { isListed, partsIn } from './parts.ts';

/** The most parts of one result that are changed. */
const MAX_PARTS = 30;

export const INVENTED_RESULT_NOTE = 'The run rests on this invented result';

function otherThan(value: unknown): unknown {
  if (typeof value === 'string') return `${value}~`;
  if (typeof value === 'number') return value + 1;
  return typeof value === 'boolean' ? !value : undefined;
}

/**
 * Finds an invented result, from the step `from` on, on which the violation at the end of a run depends. With another
 * text, number or flag in it, the violation is gone, or its rule reads other values.
 */
export function inventedResultIn(
  app: App,
  run: TakenRun,
  { property }: MachineViolation,
  from = 0,
): InventedSource | undefined {
  const evidenceOf = (each: TakenRun) => {
    const violation = lastOf(each).violations.find((other) => other.property === property);
    const end = () => runEndOf(app, lastOf(each), each.at(-2)?.state);
    return violation && `${violation.message} ${explainProperty(app.properties, violation, end).evidence}`;
  };
  const evidence = evidenceOf(run);
  if (evidence === undefined) return undefined;
  return inventedValuesOf(app, run).find(
    ({ field, index = 0, value, shape, runWith }) =>
      field === 'output' &&
      index >= from &&
      partsIn(value)
        .filter((part) => otherThan(part.value) !== undefined && !isListed(shape, part))
        .slice(0, MAX_PARTS)
        .some((part) => evidenceOf(runWith(part.replace(otherThan(part.value)))) !== evidence),
  );
}

/** Adds a note to the step of a failure whose invented result breaks one of the user's rules. */
export function withInventedResultNote(app: App, failure: AppFailure): AppFailure {
  const { property, input, steps, story } = failure;
  if (!steps.some((step) => 'done' in step) || !app.properties.some(({ name }) => name === property)) return failure;
  const { index, cases } = app.offRecord(() => inventedResultIn(app, followSteps(app, input, steps), failure)) ?? {};
  if (index === undefined) return failure;
  const note = `${INVENTED_RESULT_NOTE}; give real ones as the cases ${cases}, or give the promise a fake.`;
  return { ...failure, story: story.map((lines, at) => (at === index + 1 ? [...lines, note] : lines)) };
}
