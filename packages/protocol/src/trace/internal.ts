// The trace format.
// This entry is for Synod's other packages, and is not published.

export {
  durableRecord,
  eventRecord,
  spawnRecord,
  stepRecord,
  type TracedSnapshot as Seen,
  type TracedSnapshot,
} from './actor-records.ts';
export type {
  ActionPlace,
  ActionTarget,
  ActorReference,
  Draws,
  EnqueuedAction,
  GuardRead,
  IdleActionRecord,
  MachineExport,
  NamedAction,
  RecordedDraws,
  SourcePosition,
  TracedGuard,
} from './app.ts';
export { describeEvent, describeState, formatCompact, truncateText, withCommas } from './brief.ts';
export { chartSources } from './chart-sources.ts';
export type { TypeNote } from './exact.ts';
export {
  describeFault,
  type FaultEvent,
  faultBegins,
  faultEnds,
  faultEventSchema,
  isLinkFault,
  type TraceFault,
} from './fault.ts';
export { IN_DOUBT_NOTE, type InDoubtReport, inDoubtReportSchema, type PartInDoubt } from './in-doubt.ts';
export {
  BEFORE_ENCODING,
  encodeSavedRecord,
  type RecordedLine,
  recordingHeader,
  traceHeader,
  traceRecordSchema,
  VIEWER_LIMITS,
} from './json.ts';
export { plainJson, type TraceLimits, unredactedJson } from './plain-json.ts';
export { APP_DATA_FIELDS, entitiesOfAddress, QuotableValues } from './quotable.ts';
export { redactRecord } from './redact-record.ts';
export { type DropReason, TRACE_VERSION, type TraceBase, type TraceEvent, type TraceHeader } from './trace.ts';
export { faultsOfNotes } from './version-1.ts';
