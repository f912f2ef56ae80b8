// Decides whether a violation rests on a result that the check has invented for a promise.
import { unlessThrown } from '@synod/statechart/internal';
import type { RunEnd } from '../../properties/explain.ts';
import type { MachineProperty, MachineState, MachineViolation } from '../../properties/property.ts';
import { valueText } from '../../values/cycles.ts';
import { withActorPaths } from '../../values/refs.ts';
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

/** Returns the values of the context's fields that a rule reads at the end of a run. */
function fieldsReadBy(rule: MachineProperty, { after, step }: RunEnd): readonly unknown[] {
  const values: unknown[] = [];
  const noting: ProxyHandler<object> = {
    get(context, key) {
      values.push(Reflect.get(context, key));
      return values.at(-1);
    },
  };
  const view = (state: MachineState): MachineState =>
    new Proxy(state, {
      get(_, key) {
        const part: unknown = Reflect.get(state, key);
        if (key === 'context') return new Proxy({ ...(part as object) }, noting);
        return typeof part === 'function' ? part.bind(state) : part;
      },
    });
  unlessThrown(() =>
    rule.kind === 'step' ? step && rule.holds(view(step.before), view(after), step.stimulus) : rule.holds(view(after)),
  );
  return values;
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
  const rule = app.properties.find(({ name }) => name === property) as MachineProperty | undefined;
  const evidenceOf = (each: TakenRun) => {
    const violation = lastOf(each).violations.find((other) => other.property === property);
    if (!violation || !rule) return violation?.message;
    return valueText(withActorPaths(fieldsReadBy(rule, runEndOf(app, lastOf(each), each.at(-2)?.state))));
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
