// For Synod's other packages. This entry is not published.

export { recordApp } from './apps/offline.ts';
export { valuesReadBy } from './apps/predicate-reads.ts';
export { valuePathText } from './pure/app/changes.ts';
export { eventLabel, STEP_OUTCOME_LABELS } from './pure/app/outcome.ts';
export { activeStates } from './pure/chart/active.ts';
export { withGuardCode } from './pure/chart/guard-code.ts';
export { activeLeaves, stateLabel, transitionsByRef } from './pure/chart/lookup.ts';
export type { NarratedStory, StoryLine } from './pure/narrator/text.ts';
export { skewSchema } from './pure/system/control-frame.ts';
export type { FaultState, NodeClockSkew, PartitionGroups } from './pure/system/controls.ts';
export type { LabChoicePoint, LabGraph } from './pure/system/lab.ts';
export type * from './pure/system/machine-page.ts';
export { NODE_GONE } from './pure/system/state.ts';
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
  type Verdicts,
} from './pure/system/verdicts.ts';
export { formatDelay } from './pure/time-text.ts';
export type { Permission } from './server/access.ts';
export type { Controls } from './server/controls.ts';
export type { ContinueOptions, Lab, LabRun } from './server/lab.ts';
export { type MachineHost, startMachineInspector } from './server/machine-page.ts';
export type { Recording } from './server/recording.ts';
