// Lists the values that the check has invented for a run, and takes the run again with others.
import { isSynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { schemasOf } from '../../payloads/options.ts';
import { constrainsValues, type TypeShape } from '../../payloads/types/shape.ts';
import type { Part } from '../../payloads/vary.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { valueText } from '../../values/cycles.ts';
import { distinctByValue, structuralKey } from '../../values/identity.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { Budget } from '../../world/work.ts';
import type { App } from '../model/app.ts';
import { isInStages } from '../model/limits.ts';
import type { AppState, AppTransition } from '../model/state.ts';
import { extendRun, followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import type { Guess } from '../search/search.ts';
import { allChoices } from '../steps/choices.ts';
import { isCertainRejection } from '../steps/failing-actors.ts';
import { casesKeyOf, inventedPayloadOf, type StepPayload } from '../steps/step-payload.ts';
import { hasKey, isListed, isUntyped, keysIn, partAt, partsIn, usesOf } from './parts.ts';
import type { RunError } from './run-error.ts';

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
  /** These three are unset for the input. */
  readonly index?: number;
  readonly slot?: InventedValue['slot'];
  readonly actor?: InventedValue['actor'];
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

/** Lists the invented values that an error may rest on. */
export const doubtfulValuesOf = ({ app, run }: RunError): readonly InventedSource[] =>
  inventedValuesOf(app, run).filter(({ choice, actor }) => !actor || !isCertainRejection(choice as AppStep, actor));

/**
 * Whether the check has chosen a part freely. It has not if a type names the part, as it does `null` or a member of a
 * union, if a guard admits the number, or if the machine has had that key.
 */
export function isInvented({ app, run, isDeliberate }: RunError, source: InventedSource, part: Part): boolean {
  const { shape, type, field, state, isLast } = source;
  const { path, value } = part;
  if (type !== undefined && ['', '.type'].includes(path)) return false;
  const uses = typeof value === 'number' ? usesOf(app, type, part) : undefined;
  if (uses?.checksRange) return false;
  // A caller can keep to a precondition on a member of a union, but a server cannot.
  if (isListed(shape, part)) return isDeliberate && (field === 'input' || (field === 'send' && isLast));
  if (isDeliberate) return true;
  // A key can come after its item has gone, as with a double click.
  const earlier = field === 'input' ? [] : run.slice(0, run.findIndex((each) => each.state === state) + 1);
  const mayBeKey = !uses || uses.comparedWith.length > 0;
  if (mayBeKey && earlier.some((each) => hasKey(app, each.state, type, part))) return false;
  // Another text would only cut the tie between a new item and the later step that names it.
  const [next, ...later] = run.slice(earlier.length);
  const isNewKey = typeof value === 'string' && next && keysIn(next.state).has(value);
  if (isNewKey && later.some(({ step }) => partsIn(step).some((each) => each.value === value))) return false;
  if (isUntyped(shape, part)) return true;
  if (Array.isArray(value)) return value.length === 0 && (field === 'send' || field === 'input');
  return ['string', 'number', 'boolean'].includes(typeof value);
}

/** Returns the guess for some parts of a value. Without a repair, the next search leaves that value out. */
export function guessOfValue(
  { cases, choice }: InventedSource,
  paths: readonly string[],
  repair?: Guess['repair'],
  title = 'an invented value',
): Guess {
  const names = paths.flatMap((path) => path.slice(1) || []).join(', ');
  const text = `${title}${names && ` (${names})`}; give real values as the cases ${cases}`;
  return { text, cases, ...(repair ? { repair } : { choice }) };
}

/** Keeps a value whose part is a key of a state, or of the start. Any other gets the key `other`, or is left out. */
export function withKnownKey(run: TakenRun, path: string, given: unknown, state: AppState, other?: unknown) {
  const part = partAt(given, path);
  if (!part || [(run[0] as AppTransition).state, state].some((each) => keysIn(each).has(part.value))) return [given];
  return keysIn(state).has(other) ? [part.replace(other)] : [];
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
