import { type RunNode, stepsTo } from '../explore/search.ts';
import type { SubjectState, SubjectStep } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import type { TransitionPredecessors } from '../targets/tracker.ts';

/** One step of a run, and the targets that it covers. */
export interface SearchStep {
  readonly stimulus: Stimulus;
  readonly taken: SubjectStep;
  readonly covers: readonly string[];
}

/** A node of the search tree: a state and the step that led to it. */
export interface SearchNode extends RunNode<SearchStep> {
  readonly world: SubjectState;
  readonly trail: TransitionPredecessors;
  /** Steps from the start. */
  readonly depth: number;
  readonly origin: SearchOrigin;
}

/** The start of a run: the input and the initial step. */
export interface SearchOrigin {
  readonly input: unknown;
  readonly taken: SubjectStep;
  readonly covers: readonly string[];
}

/** Returns the input and the stimuli that lead to a node, followed by `more`. */
export const scriptOf = (node: SearchNode, ...more: readonly Stimulus[]) => ({
  input: node.origin.input,
  stimuli: [...stepsTo(node).map(({ stimulus }) => stimulus), ...more],
});
