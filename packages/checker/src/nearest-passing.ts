import { isLiveness } from './reduce/sound-reductions.ts';
import { PropertyEvaluator } from './search/evaluator.ts';
import type { ModelAction, ModelPath } from './search/path.ts';
import type { ActionKind } from './space/action.ts';
import type { ModelProperty, StateVector } from './space/state-space.ts';

/** A possible step, and the state after it. */
export interface ModelSuccessor {
  readonly row: StateVector;
  readonly action: ModelAction;
}

interface Search {
  readonly property: ModelProperty | undefined;
  /** The number of first steps that a passing run must share. */
  readonly fixed: number;
  readonly evaluator: PropertyEvaluator;
  successors(row: StateVector): readonly ModelSuccessor[];
}

/** The steps that are not faults, in the order in which a continuation prefers them. */
const FAULTLESS: readonly ActionKind[] = ['deliver', 'write', 'heal', 'restart', 'request', 'lose', 'timer'];
/** How many steps a candidate runs beyond the length of the failing run. */
const EXTRA_STEPS = 100;
/** Maximum number of steps of all candidates together. */
const MAX_STEPS = 20_000;

export const actionIdOf = ({ kind, actor, event, sent }: ModelAction): string => [kind, actor, event, sent].join('.');

const faultless = (all: readonly ModelSuccessor[]) =>
  FAULTLESS.flatMap((kind) => all.filter(({ action }) => action.kind === kind));

/**
 * Tries another choice at each step of a failing run, the last step first. A candidate then takes the remaining steps
 * of the failing run whenever it can, so that a choice which only postpones the violation does not pass.
 */
export const findNearestPassing = (path: ModelPath, search: Search) =>
  // If no other order helps, try runs in which the replaced request or timeout never comes.
  findPassing(path, search, []) ?? findPassing(path, search, ['request', 'timer']);

function findPassing({ rows, actions }: ModelPath, search: Search, omitted: readonly ActionKind[]) {
  let budget = MAX_STEPS;
  for (const [shared, replaced] of [...actions.entries()].slice(search.fixed).reverse()) {
    if (omitted.length > 0 && !omitted.includes(replaced.kind)) continue;
    const successors = (row: StateVector) =>
      search
        .successors(row)
        .filter(({ action }) => omitted.length === 0 || actionIdOf(action) !== actionIdOf(replaced));
    const remaining = actions.slice(FAULTLESS.includes(replaced.kind) ? shared : shared + 1).map(actionIdOf);
    for (const first of faultless(search.successors(rows[shared] as StateVector))) {
      if (actionIdOf(first.action) === actionIdOf(replaced)) continue;
      const { steps, passes } = runCandidate(first, [...remaining], { ...search, successors });
      if (passes) {
        const path: ModelPath = {
          rows: [...rows.slice(0, shared + 1), ...steps.map(({ row }) => row)],
          actions: [...actions.slice(0, shared), ...steps.map(({ action }) => action)],
        };
        return { shared, path };
      }
      budget -= steps.length;
      if (budget < 0) return undefined;
    }
  }
  return undefined;
}

function runCandidate(first: ModelSuccessor, remaining: string[], search: Search) {
  const { property, evaluator, successors } = search;
  const isAwaited = property !== undefined && isLiveness(property);
  const steps: ModelSuccessor[] = [];
  const counts = new Map<string, number>();
  const countOf = ({ action }: ModelSuccessor) => counts.get(actionIdOf(action)) ?? 0;
  const { length } = remaining;
  let step: ModelSuccessor | undefined = first;
  while (step && steps.push(step) < length + EXTRA_STEPS) {
    if (step.action.outcome?.failure !== undefined) return { steps, passes: false };
    if (holdsAfter(step, search) === isAwaited) return { steps, passes: isAwaited };
    // A run that leaves the model's bounds this early shows nothing.
    if (steps.length <= length && !PropertyEvaluator.isWithin(evaluator.of(step.row))) return { steps, passes: false };
    const taken = actionIdOf(step.action);
    counts.set(taken, countOf(step) + 1);
    if (remaining.includes(taken)) remaining.splice(remaining.indexOf(taken), 1);
    const next = successors(step.row);
    const byId = new Map(next.map((each) => [actionIdOf(each.action), each]));
    // Preferring the step that was taken least often keeps the continuation fair.
    step =
      byId.get(remaining.find((id) => byId.has(id)) ?? '') ??
      faultless(next).sort((a, b) => countOf(a) - countOf(b))[0];
  }
  return { steps, passes: !isAwaited };
}

function holdsAfter({ row, action }: ModelSuccessor, { property, evaluator }: Search): boolean {
  if (property?.kind === 'step') return !action.outcome?.broken.includes(property);
  return !property || evaluator.holds(evaluator.of(row), evaluator.properties.indexOf(property));
}
