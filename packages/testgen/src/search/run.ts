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
export interface SearchNode {
  readonly world: SubjectState;
  readonly trail: TransitionPredecessors;
  /** The parent node and the step from it; absent for an initial state. */
  readonly before?: { readonly node: SearchNode; readonly step: SearchStep };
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

/** A path from an initial state through the search tree. */
export interface SearchPath {
  readonly node: SearchNode;
  /** An extra final step, which may lead to an already visited state. */
  readonly last?: SearchStep;
}

export const searchPathLength = ({ node, last }: SearchPath): number => node.depth + (last ? 1 : 0);

/** All steps of a run, in order. */
export function searchPathSteps({ node, last }: SearchPath): readonly SearchStep[] {
  const steps: SearchStep[] = last ? [last] : [];
  for (let at = node.before; at; at = at.node.before) steps.push(at.step);
  return steps.reverse();
}

/** Returns the stimuli on the path to a node. */
export const stimuliLeadingTo = (node: SearchNode): readonly Stimulus[] =>
  searchPathSteps({ node }).map(({ stimulus }) => stimulus);
