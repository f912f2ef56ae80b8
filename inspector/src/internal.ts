// For Synod's other packages. This entry is not published.

export { valuePathText } from './model/app/changes.ts';
export { eventLabel, STEP_OUTCOME_LABELS } from './model/app/outcome.ts';
export { decodeWith, isTaggedValue } from './model/app/values.ts';
export { activeStates } from './model/chart/active.ts';
export { activeLeaves, pathToState, shortStateName, stateLabel, transitionsByRef } from './model/chart/lookup.ts';
export { labelledChartOf } from './model/code/labels.ts';
export type { NarratedStory, StoryLine } from './model/narrator/text.ts';
export { RUN_ELEMENT_ID } from './model/saved-page.ts';
export { shortEventName } from './model/store/record-text.ts';
export { skewSchema } from './model/system/control-frame.ts';
export type { FaultState, NodeClockSkew, PartitionGroups } from './model/system/controls.ts';
export type { LabChoicePoint, LabGraph } from './model/system/lab.ts';
export { splitAxisTimePrefix } from './model/system/lines.ts';
export type * from './model/system/machine-guide.ts';
export type * from './model/system/machine-page.ts';
export { type PlayCommand, playCommand } from './model/system/play.ts';
export { GAPLESS_FIELD, NODE_GONE } from './model/system/state.ts';
export {
  type ClientHistory,
  type ClientOperation,
  type ComparedValue,
  type DecidingStep,
  type DescribedFact,
  type Diagnosis,
  type JudgedProperty,
  type MutatedStep,
  mainViolation,
  type RecordRange,
  type Stall,
  type Verdicts,
} from './model/system/verdicts.ts';
export { formatDelay } from './model/time-text.ts';
export { recordApp } from './record/offline.ts';
export { valuesReadBy } from './record/predicate-reads.ts';
export type { Permission } from './server/access.ts';
export type { Controls } from './server/controls.ts';
export type { ContinueOptions, Lab, LabRun } from './server/lab.ts';
export { type MachineHost, startMachineInspector } from './server/machine-page.ts';
export type { Play, PlayWatcher } from './server/play.ts';
export type { Recording } from './server/recording.ts';
export { type Inspector, listenAsInspector } from './server/server.ts';
