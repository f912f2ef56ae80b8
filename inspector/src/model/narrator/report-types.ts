import type { ComparedValue, DescribedFact } from '../system/verdicts.ts';
import type { ViolationExplanation } from './explanation.ts';

/** A sentence about one record. */
export interface ReportedStep {
  readonly index: number;
  readonly when: string;
  readonly text: string;
}

/** The deciding step, beside what a correct run does. */
export interface ReportedDecision extends ReportedStep {
  /** Calls the step the cause only if known: `It goes wrong at step 3`, or `The mutant first differs at step 3`. */
  readonly heading: string;
  /** What the step is marked with on a diagram. */
  readonly mark: 'goes wrong' | 'first differs' | 'stops here';
  /** The heading for the correct run. */
  readonly other: string;
  /** What the original protocol does, as a sentence. */
  readonly instead: string | undefined;
  readonly rows: readonly ComparedValue[];
  readonly note: string;
  /** The `send` record of the message that triggered the step, or the `deliver` record of a duplicate. */
  readonly message: number | undefined;
}

/** All that the page and the terminal say about a violation. */
export interface ViolationReport extends ViolationExplanation {
  /** The evidence in one sentence; empty if there is none. */
  readonly summary: string;
  readonly scenario: string | undefined;
  readonly meaning: string | undefined;
  readonly facts: readonly (DescribedFact & { readonly who: string; readonly when: string | undefined })[];
  readonly waits: readonly { readonly who: string; readonly on: string; readonly reason: string }[];
  /** The reasons that `steps` does not cover, such as a cycle or a message that never arrived. */
  readonly notes: readonly (Omit<ReportedStep, 'when'> & { readonly kind?: string })[];
  readonly deciding: ReportedDecision | undefined;
  /** The steps that matter, in order. */
  readonly steps: readonly ReportedStep[];
  readonly stepsHeading: string;
  /** If the run makes no progress: the state, timers and context of its actors at the end. */
  readonly actors: readonly { readonly who: string; readonly text: string }[];
}
