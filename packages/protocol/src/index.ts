export * from '@synod/statechart';
export { durableRecord, eventRecord, spawnRecord, stepRecord, type TracedSnapshot } from './actor-records.ts';
export { actorOf, address, isActorName, isAddress, isName, nodeOf, parseAddress } from './address.ts';
export { SequenceComparer } from './agreement.ts';
export { describeEvent, describeState, formatCompact, truncateText } from './brief.ts';
export { canonical } from './canonical.ts';
export type { ClusterConfiguration, ExternalRequest, Member } from './cluster.ts';
export {
  defineSpecification,
  type ModelDefinition,
  type MutantDefinition,
  type SimulationDefinition,
  type SpecificationDefinition,
} from './define-specification.ts';
export * from './deprecated.ts';
export { type Difference, type Equality, firstDifference } from './difference.ts';
export { applyDurable, type DurableChange, type DurableState, durableChanges, durableState } from './durable.ts';
export { type Envelope, type Received, toReceivedEvent, toTimedEvent, type VectorTimestamp } from './envelope.ts';
export { escapeLine, escapeText } from './escape.ts';
export { checkPropertyKinds, evaluateProperty, evaluateWithoutNetwork } from './evaluate.ts';
export { redactRecord, withoutSecrets } from './hide-secrets.ts';
export type {
  OperationEvent,
  OperationFailed,
  OperationInvoked,
  OperationReturned,
  SequentialObject,
} from './history.ts';
export { LINEARIZABILITY } from './history.ts';
export { impureProtocol, refuseImpure } from './impure.ts';
export type {
  FactChanged,
  GossipRequest,
  MemberChanged,
  MemberDeparted,
  MemberHeard,
  MemberJoined,
  MemberStatus,
  Membership,
  MembershipCalls,
  MembershipEvent,
  MembershipRefused,
  MembershipRequest,
  MemberView,
  Metadata,
  ServiceRecipe,
} from './membership.ts';
export { describeIssues, type MessageValidation, validateMessage } from './messages.ts';
export { forgetting, replacing } from './mutate.ts';
export {
  addLinkFault,
  affectsLink,
  describeLinkFault,
  hasNoEffect,
  isPartitioned,
  type LinkFault,
  linkFaultSchema,
  type NetworkFaults,
  noNetworkFaults,
} from './network-faults.ts';
export { ActorObserver } from './observer/actor-observer.ts';
export { changedFields } from './observer/changed-fields.ts';
export type { ObserverHost } from './observer/host.ts';
export {
  type ActorLike,
  asInspectionEvent,
  type SnapshotLike,
  type XStateInspectionEvent,
} from './observer/inspection.ts';
export { ActorAddresses, asName, isGeneratedId } from './observer/names.ts';
export {
  describeLogic,
  describeLogicAs,
  type LogicDescription,
  preferredActorName,
  ReportedGuards,
} from './observer/observed.ts';
export { isStatusChart, statusChart, statusTransitions } from './observer/status-chart.ts';
export { peerAddresses } from './peers.ts';
export { isObject, isPlain, isPlainObject } from './plain.ts';
export { plainJson, SECRET_PLACEHOLDER, type TraceLimits } from './plain-json.ts';
export {
  type Evidence,
  type EvidenceFact,
  type EvidenceWait,
  inRole,
  type NetworkView,
  type NodeView,
  type Property,
  restrictToRole,
  type StateProperty,
  type StepProperty,
  viewOf,
} from './property.ts';
export { defineProtocol, type HostInput, isProtocol, type Protocol, type ProtocolDefinition } from './protocol.ts';
export { RandomStream, seedOf, streamOf } from './random-stream.ts';
export { type Outcome, perform, providing, send } from './released.ts';
export { areThereSecrets, secret } from './secret-marks.ts';
export { sendToActor } from './send-to-actor.ts';
export { Sequence } from './sequence.ts';
export type {
  DiskLoss,
  MajorityProgress,
  ObservedStep,
  Oracle,
  Simulation,
  SimulationConfiguration,
  SimulationParameters,
} from './simulation.ts';
export type { ChannelMessage, SnapshotEvent, SnapshotRecipe, SnapshotRequest } from './snapshot.ts';
export {
  type Cases,
  type CheckConfiguration,
  type CheckFaults,
  type ExpectedModelResult,
  type Model,
  type Mutant,
  type NetworkOrder,
  type Roles,
  type Specification,
  upTo,
  withMutant,
} from './specification.ts';
export { type ActorOutput, type HostStep, isSentBeforeDurable, Stepper, type TimerEffect } from './stepper.ts';
export { type HostValueSource, type HostValues, seededEntropy, withHostValues } from './supplies.ts';
export {
  type DropReason,
  TRACE_VERSION,
  type TraceBase,
  type TraceEvent,
  type TraceHeader,
  type TraceRecord,
} from './trace.ts';
export type {
  ActionTarget,
  ActorIdentity,
  GuardRead,
  MachineExport,
  NamedAction,
  SourcePosition,
  TracedGuard,
} from './trace-app.ts';
export { type TypeKind, type TypeNote, typeNotes } from './trace-exact.ts';
export {
  describeFault,
  type FaultEvent,
  type FaultSource,
  faultBegins,
  faultEnds,
  faultEventSchema,
  isLinkFault,
  type TraceFault,
} from './trace-fault.ts';
export {
  decodeTrace,
  encodeRecording,
  encodeTrace,
  type RecordedLine,
  recordingHeader,
  traceHeader,
  traceRecordSchema,
  VIEWER_LIMITS,
} from './trace-json.ts';
export { faultsOfNotes } from './trace-version-1.ts';
