// For Synod's other packages. This entry is not published.

export {
  durableRecord,
  eventRecord,
  spawnRecord,
  stepRecord,
  type TracedSnapshot as Seen,
  type TracedSnapshot,
} from './actor-records.ts';
export { describeEvent, describeState, formatCompact, truncateText } from './brief.ts';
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
export { plainJson, type TraceLimits, unredactedJson } from './plain-json.ts';
export { redactRecord } from './redact-record.ts';
export { type DropReason, TRACE_VERSION, type TraceBase, type TraceEvent, type TraceHeader } from './trace.ts';
export type {
  ActionTarget,
  Draws,
  GuardRead,
  MachineExport,
  NamedAction,
  RecordedDraws,
  SourcePosition,
  TracedGuard,
} from './trace-app.ts';
export type { TypeNote } from './trace-exact.ts';
export {
  describeFault,
  type FaultEvent,
  faultBegins,
  faultEnds,
  faultEventSchema,
  isLinkFault,
  type TraceFault,
} from './trace-fault.ts';
export { IN_DOUBT_NOTE, type InDoubtReport, inDoubtReportSchema, type PartInDoubt } from './trace-in-doubt.ts';
export { type RecordedLine, recordingHeader, traceHeader, traceRecordSchema, VIEWER_LIMITS } from './trace-json.ts';
export { faultsOfNotes } from './trace-version-1.ts';
