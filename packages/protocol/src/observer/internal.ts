// Turns XState's inspection events into trace records.
// This entry is for Synod's other packages, and is not published.

export { ActorObserver } from './actor-observer.ts';
export { changedFields } from './changed-fields.ts';
export type { ContextChange } from './host.ts';
export {
  type ActorLike,
  asInspectionEvent,
  reportingSystemOf,
  type SnapshotLike,
  type XStateInspectionEvent,
} from './inspection.ts';
export { ActorAddresses, asName, isGeneratedId } from './names.ts';
export {
  actionTargetName,
  describeLogic,
  describeLogicAs,
  type LogicDescription,
  preferredActorName,
  recordedContextOf,
} from './observed.ts';
export { isStatusChart, statusChart, statusTransitions } from './status-chart.ts';
export { type Held, holdWeakly } from './weak.ts';
