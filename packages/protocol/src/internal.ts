// For Synod's other packages. This entry is not published.

export { ActorObserver } from './observer/actor-observer.ts';
export { changedFields } from './observer/changed-fields.ts';
export type { ContextChange } from './observer/host.ts';
export {
  type ActorLike,
  asInspectionEvent,
  reportingSystemOf,
  type SnapshotLike,
  type XStateInspectionEvent,
} from './observer/inspection.ts';
export { ActorAddresses, asName, isGeneratedId } from './observer/names.ts';
export {
  actionTargetName,
  describeLogic,
  describeLogicAs,
  type LogicDescription,
  preferredActorName,
  recordedContextOf,
} from './observer/observed.ts';
export { isStatusChart, statusChart, statusTransitions } from './observer/status-chart.ts';
export { type Held, holdWeakly } from './observer/weak.ts';
