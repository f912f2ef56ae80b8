// Lists the values that the check has invented for a run, and takes the run again with others.
import { isSynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { schemasOf } from '../payloads/options.ts';
import { constrainsValues, type TypeShape } from '../payloads/types/shape.ts';
import type { AppStep } from '../steps/app-step.ts';
import { valueText } from '../values/cycles.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { Budget } from '../world/work.ts';
import type { App } from './app.ts';
import { allChoices } from './choices.ts';
import { extendRun, followSteps, lastOf, stepsOf, type TakenRun } from './confirm.ts';
import { isInStages } from './limits.ts';
import type { AppState, AppTransition } from './state.ts';
import { casesKeyOf, inventedPayloadOf, type StepPayload } from './step-payload.ts';
import { type Part, partAt, partsIn } from './unfit-parts.ts';

/** A payload that neither cases nor a schema describe. */
export interface InventedValue extends StepPayload {
  readonly cases: string;
  readonly shape: TypeShape | undefined;
}

export function undescribedValueOf(app: App, state: AppState, step: AppStep): InventedValue | undefined {
  const payload = inventedPayloadOf(app, state, step);
  if (!payload || payload.slot.drawn) return undefined;
  const shape = payload.slot.typed?.shape;
  return { ...payload, cases: casesKeyOf(payload), shape: shape && constrainsValues(shape) ? shape : undefined };
}

export const hasUndescribedInput = ({ main: { machine, payloads } }: App): boolean =>
  !payloads.options?.inputs && !schemasOf(machine, payloads.options?.schemas).input;

/** The units of work that a default check spends on one explanation of an error. */
const WORK_PER_EXPLANATION = 15_000;

/** Returns a function that takes a changed run. Once the work is used up, it returns `run`, which explains nothing. */
function trialsOf(app: App, run: TakenRun): (take: () => TakenRun) => TakenRun {
  if (!isInStages(app.options)) return (take) => take();
  const budget = new Budget({ work: WORK_PER_EXPLANATION, countsOverhead: true });
  return (take) => (budget.exceeded ? run : budget.charge(take));
}

/** Lists the values of a run's steps that have no cases or schema. `runWith` takes the run with another value. */
export const undescribedStepsOf = (app: App, run: TakenRun, trial = trialsOf(app, run)) =>
  stepsOf(run).flatMap((step, index, steps) => {
    const { state } = run[index] as AppTransition;
    const invented = undescribedValueOf(app, state, step);
    if (!invented) return [];
    const runWith = (value: unknown) =>
      trial(() => {
        const other = run.slice(0, index + 1);
        for (const each of [{ ...step, [invented.field]: value }, ...steps.slice(index + 1)])
          extendRun(app, other, each);
        return other;
      });
    return { ...invented, index, state, step, runWith };
  });

export const samplesOf = (app: App, state: AppState, cases: string): readonly unknown[] =>
  allChoices(app, state)
    .map((step) => undescribedValueOf(app, state, step))
    .flatMap((each) => (each?.cases === cases ? [each.value] : []));

/** Lists the invented values of a run: those of its steps from the last to the first, and then its input. */
export function inventedValuesOf(app: App, run: TakenRun): readonly InventedSource[] {
  const { state } = run[0] as AppTransition;
  const trial = trialsOf(app, run);
  const ofSteps = undescribedStepsOf(app, run, trial).map((each) => ({
    ...each,
    type: each.slot.type,
    samples: samplesOf(app, each.state, each.cases),
    choice: each.step,
    isLast: each.index === run.length - 2,
  }));
  const ofInput = {
    cases: 'inputs',
    field: 'input',
    type: undefined,
    shape: app.main.payloads.options?.types?.input,
    value: state.input,
    state,
    samples: app.inputs.get(app.main) ?? [],
    choice: { input: state.input },
    isLast: run.length === 1,
    runWith: (value: unknown) => trial(() => followSteps(app, value, stepsOf(run))),
  };
  return [...ofSteps.reverse(), ...(hasUndescribedInput(app) ? [ofInput] : [])];
}

/** The invented value of a step, or the invented input. */
export interface InventedSource extends Pick<InventedValue, 'cases' | 'field' | 'shape' | 'value'> {
  /** Set for an event. */
  readonly type: string | undefined;
  /** The state before the step. */
  readonly state: AppState;
  /** The values that the check tries there. */
  readonly samples: readonly unknown[];
  readonly choice: AppStep | { readonly input: unknown };
  readonly isLast: boolean;
  runWith(value: unknown): TakenRun;
}

const MAX_VARIATIONS = 60;

/** Lists the smallest parts in which the other samples differ from a value, each with what they have there. */
export function variationsOf({ value, samples }: InventedSource): readonly { part: Part; other: unknown }[] {
  const parts = partsIn(value);
  const byPath = new Map(parts.toReversed().map((each) => [each.path, each]));
  const all = samples.flatMap(partsIn).flatMap(({ path, value: other }) => {
    const part = byPath.get(path) ?? partAt(value, path);
    if (!part || Object.is(part.value, other)) return [];
    const differsWithin = Array.isArray(other)
      ? Array.isArray(part.value) && part.value.length === other.length
      : isPlainObject(other) && isPlainObject(part.value);
    return differsWithin || structuralKey(part.value) === structuralKey(other) ? [] : { part, other };
  });
  return distinctByValue(all, ({ part, other }) => `${part.path} ${structuralKey(other)}`).slice(0, MAX_VARIATIONS);
}

/** Describes the transitions before the last step of a run. */
export const routeOf = memoizeWeak((run: TakenRun): string =>
  valueText(run.slice(0, -1).map(({ members }) => members.map(({ result }) => result?.transitions))),
);

/** Whether a changed run still gets to the code that throws at the end of `run`. A guard may lead it past that code. */
export function keepsRoute(run: TakenRun, other: TakenRun): boolean {
  const { thrown, failure } = lastOf(run).members.find((each) => each.failure) ?? {};
  const taken = lastOf(other).members.at(-1)?.result?.transitions;
  if (routeOf(other) !== routeOf(run)) return false;
  if (!taken || run.length === 1 || isSynodError(thrown, 'GUARD_THREW')) return true;
  return taken.some(({ transition }) => !failure?.place?.includes('#') || failure.place.includes(transition));
}
