// Released names of `synod/checker` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  CounterexampleBounds,
  /** @deprecated Internal. */
  CounterexampleBounds as LookBounds,
  /** @deprecated Internal. */
  ModelChoice,
  /** @deprecated Internal. */
  ModelChoices,
  /** @deprecated Internal. */
  ModelRun,
} from './browse.ts';
export type {
  /** @deprecated Internal. */
  CounterexampleStep,
} from './counterexample.ts';
export type {
  /** @deprecated Internal. */
  StepDescription,
  /** @deprecated Internal. */
  StepDescription as Wording,
} from './describe.ts';
export {
  /** @deprecated Internal. */
  type ActorStep,
  /** @deprecated Internal. */
  type ExploreBounds,
  /** @deprecated Internal. */
  type ExploredRun,
  /** @deprecated Internal. */
  type ExploredRun as Run,
  /** @deprecated Internal. */
  Explorer,
  /** @deprecated Internal. */
  type ExplorerOptions,
  /** @deprecated Internal. */
  type ExplorerOptions as ExploreOptions,
  /** @deprecated Internal. */
  type ExplorerResult,
  /** @deprecated Internal. */
  type ExplorerResult as Explored,
  /** @deprecated Internal. */
  type RunStep,
} from './explore.ts';
export type {
  /** @deprecated Internal. */
  GraphEdge,
  /** @deprecated Internal. */
  GraphState,
  /** @deprecated Internal. */
  StateGraph,
} from './graph.ts';
export type {
  /** @deprecated Internal. */
  CheckProgress,
} from './options.ts';
export {
  /** @deprecated Internal. */
  ASSERTIONS,
  /** @deprecated Internal. */
  type PropertyResult,
  /** @deprecated Internal. */
  type StopReason,
  /** @deprecated Internal. */
  type StopReason as Stopped,
} from './result.ts';
export type {
  /** @deprecated Internal. */
  GrowingField,
  /** @deprecated Internal. */
  GrowingField as Growth,
} from './space/growth.ts';
export type {
  /** @deprecated Internal. */
  PropertyTrack,
} from './tracks.ts';
