import type { NarratedStory } from './pure/narrator/text.ts';
import type { SystemState } from './pure/system/state.ts';
import type { DescribedStep, RecordRange } from './pure/system/verdicts.ts';
import type { ContinueOptions } from './server/lab.ts';
import type { TourStage } from './server/options.ts';

export { type NarratedStory, type StoryLine, Storyteller } from './pure/narrator/text.ts';
export { skewSchema } from './pure/system/control-frame.ts';
export type {
  Control,
  FaultState,
  LinkControl,
  NodeClockSkew,
  NodeControl,
  PartitionGroups,
} from './pure/system/controls.ts';
export {
  type LabAbilities,
  type LabChoice,
  type LabChoicePoint,
  type LabGraph,
  type LabState,
  MAX_STEPS,
} from './pure/system/lab.ts';
export type { SeenMember, SeenMembers } from './pure/system/members.ts';
export { NODE_GONE, type SystemState, type TracedActor, type TracedNode } from './pure/system/state.ts';
export type { TourAction, TourStep } from './pure/system/tours.ts';
export type {
  ClientHistory,
  ClientOperation,
  ComparedValue,
  DecidingStep,
  DescribedFact,
  DescribedStep,
  Diagnosis,
  JudgedProperty,
  MutatedStep,
  RecordRange,
  Verdicts,
} from './pure/system/verdicts.ts';
export { mainViolation } from './pure/system/verdicts.ts';
export type { Permission } from './server/access.ts';
export type { Controls } from './server/controls.ts';
export type { ContinueOptions, Lab, LabRun } from './server/lab.ts';
export type { InspectorOptions, InspectorServer, Tour, TourStage } from './server/options.ts';
export type { DeliverEvent } from './server/receivers/deliver.ts';
export type { Recording } from './server/recording.ts';
export { startInspector } from './server/server.ts';
export { standalonePage } from './server/standalone.ts';

/** @deprecated Use `SystemState`. */
export type World = SystemState;
/** @deprecated Use `RecordRange`. */
export type Span = RecordRange;
/** @deprecated Use `DescribedStep`. */
export type ToldStep = DescribedStep;
/** @deprecated Use `NarratedStory`. */
export type ToldStory = NarratedStory;
/** @deprecated Use `ContinueOptions`. */
export type GoOn = ContinueOptions;
/** @deprecated Use `TourStage`. */
export type Stage = TourStage;
export { valuesReadBy } from './apps/guard-reads.ts';
export { recordApp } from './apps/offline.ts';
export type * from './deprecated.ts';
