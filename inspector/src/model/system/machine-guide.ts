// The questions of the machine page about a chart: how to get to a state, and where its parts are written.
import type { TransitionRef } from '@synod/statechart/internal';
import * as v from 'valibot';

const guideQuestionSchema = v.variant('about', [
  v.object({ about: v.literal('route'), actor: v.string(), state: v.string() }),
  v.object({ about: v.literal('lines'), actor: v.string() }),
]);
export type GuideQuestion = v.InferOutput<typeof guideQuestionSchema>;

export const questionFrameSchema = v.object({ type: v.literal('ask'), id: v.number(), question: guideQuestionSchema });

export interface FoundRoute {
  readonly kind: 'found';
  /** The number of steps after the user's run, or after the restart. */
  readonly steps: number;
  readonly restarts: boolean;
  readonly hasOtherInput: boolean;
  /** Whether the last step also leaves the state. */
  readonly isPassing: boolean;
}

export interface MissingRoute {
  /** After `searching`, the same question continues the search. */
  readonly kind: 'searching' | 'unknown';
  readonly obstacles: readonly { readonly transition?: TransitionRef; readonly text: string }[];
}

/** Where a state or a transition is written. */
export interface ChartLine {
  /** The id of a state, or the ref of a transition. */
  readonly part: string;
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
}

export interface GuideAnswers {
  readonly route: FoundRoute | MissingRoute;
  readonly lines: readonly ChartLine[];
}

export type GuideAnswer = GuideAnswers[keyof GuideAnswers];

export type AnswerFrame = { readonly type: 'answer'; readonly id: number } & (
  | { readonly answer: GuideAnswer }
  | { readonly problem: string }
);
