import { type BoundarySide, lastResultOf } from './boundaries.ts';
import { BOUNDARY_DISTANCES, offsetFromBoundary } from './comparisons.ts';
import type { GivenValues } from './given.ts';
import { lastEdgeOf, type ModelEdge, type ModelGraph, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import type { PayloadMixer } from './mixer.ts';
import { partsOfPayload, type ValuePart, withPart } from './parts.ts';

/** The parts of a survey that find near values. */
interface SurveyTools {
  readonly graph: ModelGraph;
  readonly given: GivenValues;
  readonly mixer: PayloadMixer;
}

/**
 * Finds the boundaries that are not comparisons of numbers, such as a regular expression or `trim()`. It changes each
 * field of an accepted event slightly, and returns the steps in which the model takes other transitions or treats the
 * value as the same.
 */
export function stepsWithNearValues({ graph, given }: SurveyTools, edge: ModelEdge): readonly ModelEdge[] {
  const { from, stimulus, label, taken } = edge;
  if (!('send' in stimulus)) return [];
  const isSame = (step: ModelEdge) => step.label === label && step.taken.world.key === taken.world.key;
  return partsOfPayload(stimulus).flatMap(({ keys, value }) => {
    if (keys.some((key) => typeof key === 'number' && key > 1)) return [];
    const stepsWith = (values: readonly unknown[]) =>
      [...new Set(values)]
        .filter((each) => each !== value)
        .map((each) => withPart(stimulus, keys, each))
        .flatMap((each) => (given.allows(each, from) && graph.step(from, each)) || []);
    const steps = stepsWith(nearValues(value));
    return [
      // Odd values that the model merely stores or ignores are left out: it probably does not specify them.
      ...(steps.every(isSame) ? [] : steps.filter((step) => step.label !== label || isSame(step))),
      ...stepsWith(typeof value === 'number' ? [value + 0.5] : []).filter(({ isRefused }) => isRefused),
    ];
  });
}

/** Repeats a run with another value in the payload of one step. Returns undefined if the value is not allowed. */
function withValue(
  { graph, given }: SurveyTools,
  path: ModelPath,
  at: number,
  keys: ValuePart['keys'],
  value: unknown,
) {
  const { from, stimulus } = path.edges[at] as ModelEdge;
  const steps = [withPart(stimulus, keys, value), ...stimuliOfPath(path).slice(at + 1)] as const;
  return given.allows(steps[0], from) ? graph.follow(pathBefore(path, at), steps) : undefined;
}

/** A fraction is tried in this many of the last steps before a boundary. */
const FRACTION_STEPS = 4;

/** Returns runs that miss a boundary by a fraction, which exposes rounding. */
export function runsWithFractions(survey: SurveyTools, { comparison, outcome, witness }: BoundarySide): ModelPath[] {
  if (!outcome || !witness || !BOUNDARY_DISTANCES[comparison.operator]) return [];
  const { edges } = witness.path;
  const distanceIn = (path: ModelPath | undefined) => lastResultOf(path, comparison)?.distance ?? Number.NaN;
  const distance = distanceIn(witness.path);
  for (const [at, { stimulus }] of [...edges.entries()].slice(-FRACTION_STEPS).reverse())
    for (const { keys, value } of partsOfPayload(stimulus)) {
      if (typeof value !== 'number') continue;
      const run = (by: number) => withValue(survey, witness.path, at, keys, Number((value + by).toPrecision(12)));
      // Sums of quarters are exact in floating point.
      const gap = Number.isInteger(value) && Number.isInteger(distance) ? 0.25 : 0.01;
      const slope = (distanceIn(run(gap)) - distance) / gap;
      if (!slope) continue;
      return [gap, -gap]
        .flatMap((by) => run(Math.round(-distance / slope / gap) * gap + by) ?? [])
        .filter((path) => path.edges.length === edges.length && !survey.mixer.hasDoubtfulFraction(path.edges));
    }
  return [];
}

/** Other choices are tried in this many of the first steps of a run. */
const MAX_CHOICE_STEPS = 12;

/** Returns runs to the same boundary for each other choice that moves it, such as a plan with a limit of its own. */
export function runsWithOtherLimits(survey: SurveyTools, { comparison, outcome, witness }: BoundarySide): ModelPath[] {
  if (witness?.offset !== 0 || !BOUNDARY_DISTANCES[comparison.operator]) return [];
  const { edges } = witness.path;
  const offsetIn = (path: ModelPath | undefined) => {
    const result = path?.edges[edges.length - 1]?.comparisons.findLast((each) => each.comparison === comparison);
    return result ? offsetFromBoundary(result, outcome) : Number.NaN;
  };
  const byOffset = new Map<number, ModelPath>();
  for (const [at, edge] of edges.slice(0, MAX_CHOICE_STEPS).entries())
    for (const { field, keys } of survey.mixer.choicesOf(edge))
      for (const path of survey.mixer
        .triedValues(field)
        .map((value) => withValue(survey, witness.path, at, keys, value)))
        if (path && offsetIn(path)) byOffset.set(offsetIn(path), path);
  return [...byOffset].flatMap(([offset, path]) => {
    const numbers = partsOfPayload(lastEdgeOf(path).stimulus).filter(({ value }) => Number.isFinite(value));
    const moved = numbers.flatMap(({ keys, value }) =>
      [-offset, offset].map((by) => withValue(survey, path, edges.length - 1, keys, Number(value) + by)),
    );
    return moved.find((each) => each && offsetIn(each) === 0 && !survey.mixer.hasDoubtfulFraction(each.edges)) ?? [];
  });
}

function nearValues(value: unknown): readonly unknown[] {
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'number') return [value + 1, value - 1, 0, -1];
  if (typeof value !== 'string') return [];
  const longer = [value + value.slice(-1), value.slice(0, 1) + value, `${value}x`, `x${value}`, ` ${value} `];
  return [value.toLowerCase(), value.toUpperCase(), ...longer, value.slice(0, -1), '', ' '.repeat(value.length)];
}
