// Released names of `synod` that are not public. They keep working for existing programs.

export {
  /** @deprecated Use `compile` of `synod/statechart`. */
  compile,
  /** @deprecated Use `compileLogic` of `synod/statechart`. */
  compileLogic,
  /** @deprecated Use `createEngine` of `synod/statechart`. */
  createEngine,
  /** @deprecated Use `Effect` of `synod/statechart`. */
  type Effect,
  /** @deprecated Use `Engine` of `synod/statechart`. */
  type Engine,
  /** @deprecated Use `engineFor` of `synod/statechart`. */
  engineFor,
  /** @deprecated Use `Step` of `synod/statechart`. */
  type Step,
  /** @deprecated Use `step` of `synod/statechart`. */
  step,
} from '@synod/statechart';
export * from '@synod/statechart/internal/deprecated';
export {
  /** @deprecated Internal. */
  isActorName,
  /** @deprecated Internal. */
  isAddress,
  /** @deprecated Internal. */
  isName,
  /** @deprecated Internal. */
  parseAddress,
} from './define/address.ts';
export {
  /** @deprecated Internal. */
  toReceivedEvent,
  /** @deprecated Internal. */
  toReceivedEvent as received,
  /** @deprecated Internal. */
  toTimedEvent,
  /** @deprecated Internal. */
  toTimedEvent as timed,
  /** @deprecated Internal. */
  type VectorTimestamp,
} from './define/envelope.ts';
export {
  /** @deprecated Internal. */
  type EvidenceFact,
  /** @deprecated Internal. */
  type EvidenceWait,
  /** @deprecated Internal. */
  type NetworkView,
  /** @deprecated Internal. */
  type StateProperty,
  /** @deprecated Internal. */
  type StepProperty,
  /** @deprecated Internal. */
  viewOf,
} from './define/property.ts';
export {
  /** @deprecated Internal. */
  isProtocol,
} from './define/protocol.ts';
export {
  /** @deprecated Internal. */
  type Outcome,
  /** @deprecated Internal. */
  perform,
  /** @deprecated Internal. */
  providing,
} from './define/released.ts';
export {
  /** @deprecated Internal. */
  type HostValueSource,
  /** @deprecated Internal. */
  type HostValueSource as Supplier,
  /** @deprecated Use `HostValues`. */
  type HostValues as Supplies,
  /** @deprecated Internal. */
  seededEntropy,
  /** @deprecated Internal. */
  withHostValues,
  /** @deprecated Internal. */
  withHostValues as supplied,
} from './define/supplies.ts';
export {
  /** @deprecated Internal. */
  applyDurable,
  /** @deprecated Internal. */
  type DurableChange,
  /** @deprecated Internal. */
  type DurableState,
  /** @deprecated Internal. */
  durableChanges,
  /** @deprecated Internal. */
  durableState,
} from './host/durable.ts';
export {
  /** @deprecated Internal. */
  impureProtocol,
  /** @deprecated Internal. */
  refuseImpure,
} from './host/impure.ts';
export type {
  /** @deprecated Internal. */
  FactChanged,
  /** @deprecated Internal. */
  GossipRequest,
  /** @deprecated Internal. */
  MemberChanged,
  /** @deprecated Internal. */
  MemberDeparted,
  /** @deprecated Internal. */
  MemberJoined,
  /** @deprecated Internal. */
  MemberStatus,
  /** @deprecated Internal. */
  MembershipEvent,
  /** @deprecated Internal. */
  MembershipRefused,
  /** @deprecated Internal. */
  MembershipRequest,
  /** @deprecated Internal. */
  MemberView,
  /** @deprecated Internal. */
  Metadata,
  /** @deprecated Internal. */
  ServiceRecipe,
} from './host/membership.ts';
export {
  /** @deprecated Internal. */
  describeIssues,
  /** @deprecated Internal. */
  type MessageValidation,
  /** @deprecated Internal. */
  type MessageValidation as Validated,
  /** @deprecated Internal. */
  validateMessage,
} from './host/messages.ts';
export {
  /** @deprecated Internal. */
  addLinkFault,
  /** @deprecated Internal. */
  addLinkFault as layLinkFault,
  /** @deprecated Internal. */
  affectsLink,
  /** @deprecated Internal. */
  affectsLink as liesOn,
  /** @deprecated Internal. */
  describeLinkFault,
  /** @deprecated Internal. */
  hasNoEffect,
  /** @deprecated Internal. */
  hasNoEffect as isNothing,
  /** @deprecated Internal. */
  isPartitioned,
  /** @deprecated Internal. */
  isPartitioned as isParted,
  /** @deprecated Internal. */
  type LinkFault,
  /** @deprecated Internal. */
  linkFaultSchema,
  /** @deprecated Internal. */
  type NetworkFaults,
  /** @deprecated Internal. */
  noNetworkFaults,
} from './host/network-faults.ts';
export type {
  /** @deprecated Internal. */
  ChannelMessage,
  /** @deprecated Internal. */
  SnapshotEvent,
  /** @deprecated Internal. */
  SnapshotRecipe,
  /** @deprecated Internal. */
  SnapshotRequest,
} from './host/snapshot.ts';
export {
  /** @deprecated Internal. */
  type ActorOutput,
  /** @deprecated Internal. */
  type ActorOutput as Output,
  /** @deprecated Internal. */
  type HostStep,
  /** @deprecated Internal. */
  isSentBeforeDurable,
  /** @deprecated Internal. */
  isSentBeforeDurable as isEarly,
  /** @deprecated Internal. */
  Stepper,
  /** @deprecated Internal. */
  type TimerEffect,
} from './host/stepper.ts';
export {
  /** @deprecated Internal. */
  ActorObserver,
} from './observer/actor-observer.ts';
export {
  /** @deprecated Internal. */
  changedFields,
} from './observer/changed-fields.ts';
export type {
  /** @deprecated Internal. */
  ObserverHost,
} from './observer/host.ts';
export {
  /** @deprecated Internal. */
  type ActorLike,
  /** @deprecated Internal. */
  asInspectionEvent,
  /** @deprecated Internal. */
  asInspectionEvent as inspected,
  /** @deprecated Internal. */
  type SnapshotLike,
  /** @deprecated Internal. */
  type XStateInspectionEvent,
  /** @deprecated Internal. */
  type XStateInspectionEvent as Inspected,
} from './observer/inspection.ts';
export {
  /** @deprecated Internal. */
  ActorAddresses,
  /** @deprecated Internal. */
  ActorAddresses as Names,
  /** @deprecated Internal. */
  asName,
  /** @deprecated Internal. */
  isGeneratedId,
  /** @deprecated Internal. */
  isGeneratedId as isMadeUp,
} from './observer/names.ts';
export {
  /** @deprecated Internal. */
  describeLogic,
  /** @deprecated Internal. */
  describeLogic as logicOf,
  /** @deprecated Internal. */
  describeLogicAs,
  /** @deprecated Internal. */
  type LogicDescription,
  /** @deprecated Internal. */
  type LogicDescription as Logic,
  /** @deprecated Internal. */
  preferredActorName,
} from './observer/observed.ts';
export {
  /** @deprecated Internal. */
  ReportedGuards,
  /** @deprecated Internal. */
  ReportedGuards as ToldGuards,
} from './observer/reported-guards.ts';
export {
  /** @deprecated Internal. */
  isStatusChart,
  /** @deprecated Internal. */
  statusChart,
  /** @deprecated Internal. */
  statusTransitions,
} from './observer/status-chart.ts';
export {
  /** @deprecated Internal. */
  SECRET_PLACEHOLDER,
} from './secrets/credentials.ts';
export {
  /** @deprecated Internal. */
  withoutSecrets,
} from './secrets/hide-secrets.ts';
export {
  /** @deprecated Internal. */
  areThereSecrets,
} from './secrets/secret-marks.ts';
export {
  /** @deprecated Internal. */
  durableRecord,
  /** @deprecated Internal. */
  durableRecord as madeDurable,
  /** @deprecated Internal. */
  eventRecord,
  /** @deprecated Internal. */
  eventRecord as took,
  /** @deprecated Internal. */
  spawnRecord,
  /** @deprecated Internal. */
  spawnRecord as spawned,
  /** @deprecated Internal. */
  stepRecord,
  /** @deprecated Internal. */
  stepRecord as stepped,
  /** @deprecated Internal. */
  type TracedSnapshot,
  /** @deprecated Internal. */
  type TracedSnapshot as Seen,
} from './trace/actor-records.ts';
export type {
  /** @deprecated Internal. */
  ActionTarget,
  /** @deprecated Internal. */
  ActorIdentity,
  /** @deprecated Internal. */
  GuardRead,
  /** @deprecated Internal. */
  MachineExport,
  /** @deprecated Internal. */
  NamedAction,
  /** @deprecated Internal. */
  SourcePosition,
  /** @deprecated Internal. */
  TracedGuard,
} from './trace/app.ts';
export {
  /** @deprecated Internal. */
  describeEvent,
  /** @deprecated Internal. */
  describeState,
  /** @deprecated Internal. */
  formatCompact,
  /** @deprecated Internal. */
  formatCompact as brief,
  /** @deprecated Internal. */
  truncateText,
  /** @deprecated Internal. */
  truncateText as cut,
} from './trace/brief.ts';
export {
  /** @deprecated Internal. */
  type TypeKind,
  /** @deprecated Internal. */
  type TypeNote,
  /** @deprecated Internal. */
  typeNotes,
} from './trace/exact.ts';
export {
  /** @deprecated Internal. */
  describeFault,
  /** @deprecated Internal. */
  type FaultEvent,
  /** @deprecated Internal. */
  type FaultSource,
  /** @deprecated Internal. */
  faultBegins,
  /** @deprecated Internal. */
  faultEnds,
  /** @deprecated Internal. */
  faultEventSchema,
  /** @deprecated Internal. */
  isLinkFault,
  /** @deprecated Internal. */
  isLinkFault as isOnLinks,
  /** @deprecated Internal. */
  type TraceFault,
} from './trace/fault.ts';
export {
  /** @deprecated Internal. */
  type RecordedLine,
  /** @deprecated Internal. */
  recordingHeader,
  /** @deprecated Internal. */
  traceHeader,
  /** @deprecated Internal. */
  traceRecordSchema,
  /** @deprecated Internal. */
  VIEWER_LIMITS,
} from './trace/json.ts';
export {
  /** @deprecated Internal. */
  plainJson,
  /** @deprecated Internal. */
  type TraceLimits,
} from './trace/plain-json.ts';
export {
  /** @deprecated Internal. */
  redactRecord,
  /** @deprecated Internal. */
  redactRecord as concealed,
} from './trace/redact-record.ts';
export {
  /** @deprecated Internal. */
  type DropReason,
  /** @deprecated Internal. */
  TRACE_VERSION,
  /** @deprecated Internal. */
  type TraceBase,
  /** @deprecated Internal. */
  type TraceEvent,
  /** @deprecated Internal. */
  type TraceHeader,
} from './trace/trace.ts';
export {
  /** @deprecated Internal. */
  faultsOfNotes,
} from './trace/version-1.ts';
export {
  /** @deprecated Internal. */
  SequenceComparer,
  /** @deprecated Internal. */
  SequenceComparer as Agreements,
} from './values/agreement.ts';
export {
  /** @deprecated Internal. */
  canonical,
} from './values/canonical.ts';
export {
  /** @deprecated Internal. */
  type Difference,
  /** @deprecated Internal. */
  type Equality,
  /** @deprecated Internal. */
  firstDifference,
} from './values/difference.ts';
export {
  /** @deprecated Internal. */
  escapeLine,
  /** @deprecated Internal. */
  escapeText,
} from './values/escape.ts';
export {
  /** @deprecated Internal. */
  isObject,
  /** @deprecated Internal. */
  isPlain,
  /** @deprecated Internal. */
  isPlainObject,
} from './values/plain.ts';
export {
  /** @deprecated Internal. */
  RandomStream,
  /** @deprecated Internal. */
  seedOf,
} from './values/random-stream.ts';
export type {
  /** @deprecated Use `ClusterConfiguration`. */
  ClusterConfiguration as Cluster,
  /** @deprecated Internal. */
  ExternalRequest,
  /** @deprecated Internal. */
  ExternalRequest as Request,
} from './verify/cluster.ts';
export {
  /** @deprecated Internal. */
  checkPropertyKinds,
  /** @deprecated Internal. */
  evaluateProperty,
  /** @deprecated Internal. */
  evaluateWithoutNetwork,
} from './verify/evaluate.ts';
export {
  /** @deprecated Internal. */
  LINEARIZABILITY,
  /** @deprecated Internal. */
  type OperationFailed,
  /** @deprecated Internal. */
  type OperationInvoked,
  /** @deprecated Internal. */
  type OperationReturned,
} from './verify/history.ts';
export type {
  /** @deprecated Internal. */
  DiskLoss,
  /** @deprecated Internal. */
  MajorityProgress,
  /** @deprecated Internal. */
  ObservedStep,
  /** @deprecated Internal. */
  Simulation,
  /** @deprecated Internal. */
  SimulationParameters,
} from './verify/simulation.ts';
export type {
  /** @deprecated Internal. */
  Cases,
  /** @deprecated Internal. */
  CheckFaults,
  /** @deprecated Internal. */
  ExpectedModelResult,
  /** @deprecated Internal. */
  ExpectedModelResult as Expected,
  /** @deprecated Internal. */
  Model,
  /** @deprecated Internal. */
  Mutant,
  /** @deprecated Internal. */
  NetworkOrder,
  /** @deprecated Internal. */
  Roles,
} from './verify/specification.ts';
export {
  /** @deprecated Internal. */
  withMutant,
} from './verify/specification.ts';
