import type { ActionKind } from '../space/action.ts';
import type { StepOutcome } from '../space/actor-state.ts';
import { StateExpansion } from '../space/expansion.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';
import { fingerprint } from './fingerprint.ts';
import type { NormaliseState, PropertyFinding, StateSearch } from './search.ts';

/** A step between two global states. */
export interface ModelAction {
  readonly kind: ActionKind;
  readonly actor: number;
  readonly event: number;
  readonly sent: number;
  readonly fair: number;
  readonly outcome: StepOutcome | undefined;
}

/** A run of the model: its states, and the actions between them. */
export interface ModelPath {
  readonly rows: readonly StateVector[];
  /** One fewer than `rows`. The last action may have failed. */
  readonly actions: readonly ModelAction[];
}

export interface RetracedPath extends ModelPath {
  /** The index in `rows` of each state that the search found. */
  readonly places: readonly number[];
}

/** Returns the numbers of the states on the path from the initial state to `number`. */
export function ancestorStates(search: StateSearch, number: number): number[] {
  const numbers: number[] = [];
  for (let at = number; at >= 0; at = search.parents.at(at)) numbers.push(at);
  return numbers.reverse();
}

/** Thrown when a path that the search found cannot be replayed. */
export class PathNotRepeatable extends Error {}

/**
 * Builds a concrete run through these states. With reductions, the run's states are only equivalent to those that the
 * search found.
 */
export function retracePath(
  search: StateSearch,
  numbers: readonly number[],
  normalise: NormaliseState | undefined,
): RetracedPath {
  const expansion = new StateExpansion(search.space);
  const rows: StateVector[] = [search.first.slice()];
  const actions: ModelAction[] = [];
  const places = [0];
  for (const number of numbers.slice(1)) {
    const steps = stepsTo(expansion, rows.at(-1) as StateVector, (row) => {
      const [low, high] = fingerprint(normalised(row, normalise));
      return low === search.visited.low(number) && high === search.visited.high(number);
    });
    rows.push(...steps.rows.slice(1));
    actions.push(...steps.actions);
    places.push(actions.length);
  }
  return { rows, actions, places };
}

/**
 * Finds one action that leads to a target, after as few losses as possible. The search omits the loss of stale messages
 * and of those that make room, but in a real run they fill their inboxes.
 */
function stepsTo(expansion: StateExpansion, start: StateVector, isTarget: (row: StateVector) => boolean): ModelPath {
  const queue = new Map<string, ModelPath>([[start.join(), { rows: [start], actions: [] }]]);
  for (const { rows, actions } of queue.values()) {
    const before = rows.at(-1) as StateVector;
    let found: ModelPath | undefined;
    expansion.each(before, () => {
      if (found || expansion.outcome?.failure !== undefined) return;
      const row = successorState(before, expansion);
      const path = { rows: [...rows, row], actions: [...actions, modelActionOf(expansion)] };
      if (isTarget(row)) found = path;
      else if (expansion.kind === 'drop' && !queue.has(row.join())) queue.set(row.join(), path);
    });
    if (found) return found;
  }
  throw new PathNotRepeatable('a step that was taken before cannot be taken again');
}

/** Appends the step that violates a step property or an assertion. */
export function appendViolatingStep(
  space: StateSpace,
  { rows, actions }: ModelPath,
  step: NonNullable<PropertyFinding['step']>,
): ModelPath {
  const expansion = new StateExpansion(space);
  const before = rows.at(-1) as StateVector;
  let last: { readonly row: StateVector; readonly action: ModelAction } | undefined;
  expansion.each(before, () => {
    const { outcome } = expansion;
    if (last || !outcome) return;
    const isIt = step.property ? outcome.broken.includes(step.property) : outcome.failure === step.failure;
    if (isIt) last = { row: successorState(before, expansion), action: modelActionOf(expansion) };
  });
  return last ? { rows: [...rows, last.row], actions: [...actions, last.action] } : { rows, actions };
}

export function successorState(before: StateVector, { slots, values, count }: StateExpansion): StateVector {
  const row = before.slice();
  for (let at = 0; at < count; at++) row[slots[at] as number] = values[at] as number;
  return row;
}

export const modelActionOf = ({ kind, actor, event, sent, fair, outcome }: StateExpansion): ModelAction => ({
  kind,
  actor,
  event,
  sent,
  fair,
  outcome,
});

function normalised(row: StateVector, normalise: NormaliseState | undefined): StateVector {
  if (!normalise) return row;
  const copy = row.slice();
  normalise(copy);
  return copy;
}
