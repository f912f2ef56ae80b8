// Released names of `synod/inspector` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  NarratedStory,
  /** @deprecated Internal. */
  NarratedStory as ToldStory,
  /** @deprecated Internal. */
  StoryLine,
} from './model/narrator/text.ts';
export {
  /** @deprecated Internal. */
  skewSchema,
} from './model/system/control-frame.ts';
export type {
  /** @deprecated Internal. */
  Control,
  /** @deprecated Internal. */
  FaultState,
  /** @deprecated Internal. */
  FaultState as Faults,
  /** @deprecated Internal. */
  LinkControl,
  /** @deprecated Internal. */
  NodeClockSkew,
  /** @deprecated Internal. */
  NodeClockSkew as Skew,
  /** @deprecated Internal. */
  NodeControl,
  /** @deprecated Internal. */
  PartitionGroups,
  /** @deprecated Internal. */
  PartitionGroups as Groups,
} from './model/system/controls.ts';
export {
  /** @deprecated Internal. */
  type LabAbilities,
  /** @deprecated Internal. */
  type LabChoice,
  /** @deprecated Internal. */
  type LabChoicePoint,
  /** @deprecated Internal. */
  type LabChoicePoint as LabMoment,
  /** @deprecated Internal. */
  type LabGraph,
  /** @deprecated Internal. */
  type LabState,
  /** @deprecated Internal. */
  MAX_STEPS,
} from './model/system/lab.ts';
export type {
  /** @deprecated Internal. */
  SeenMember,
  /** @deprecated Internal. */
  SeenMembers,
} from './model/system/members.ts';
export {
  /** @deprecated Internal. */
  NODE_GONE,
  /** @deprecated Internal. */
  type SystemState,
  /** @deprecated Internal. */
  type SystemState as World,
  /** @deprecated Internal. */
  type TracedActor,
  /** @deprecated Internal. */
  type TracedActor as ActorView,
  /** @deprecated Internal. */
  type TracedNode,
  /** @deprecated Internal. */
  type TracedNode as NodeView,
} from './model/system/state.ts';
export type {
  /** @deprecated Internal. */
  TourAction,
  /** @deprecated Internal. */
  TourStep,
} from './model/system/tours.ts';
export {
  /** @deprecated Internal. */
  type ClientHistory,
  /** @deprecated Internal. */
  type ClientOperation,
  /** @deprecated Internal. */
  type ComparedValue,
  /** @deprecated Internal. */
  type DecidingStep,
  /** @deprecated Internal. */
  type DescribedFact,
  /** @deprecated Internal. */
  type DescribedStep,
  /** @deprecated Internal. */
  type DescribedStep as ToldStep,
  /** @deprecated Internal. */
  type Diagnosis,
  /** @deprecated Internal. */
  type JudgedProperty,
  /** @deprecated Internal. */
  type MutatedStep,
  /** @deprecated Internal. */
  mainViolation,
  /** @deprecated Internal. */
  type RecordRange,
  /** @deprecated Internal. */
  type RecordRange as Span,
  /** @deprecated Internal. */
  type Verdicts,
} from './model/system/verdicts.ts';
export {
  /** @deprecated Internal. */
  recordApp,
} from './record/offline.ts';
export {
  /** @deprecated Internal. */
  valuesReadBy,
} from './record/predicate-reads.ts';
export type {
  /** @deprecated Internal. */
  Permission,
} from './server/access.ts';
export type {
  /** @deprecated Internal. */
  Controls,
} from './server/controls.ts';
export type {
  /** @deprecated Internal. */
  ContinueOptions,
  /** @deprecated Internal. */
  ContinueOptions as GoOn,
  /** @deprecated Internal. */
  Lab,
  /** @deprecated Internal. */
  LabRun,
} from './server/lab.ts';
export type {
  /** @deprecated Use `TourStage`. */
  TourStage as Stage,
} from './server/options.ts';
export type {
  /** @deprecated Internal. */
  DeliverEvent,
  /** @deprecated Internal. */
  DeliverEvent as Deliver,
} from './server/receivers/deliver.ts';
export type {
  /** @deprecated Internal. */
  Recording,
} from './server/recording.ts';
export {
  /** @deprecated Use `synod inspect --export html`. */
  standalonePage,
} from './server/standalone.ts';
