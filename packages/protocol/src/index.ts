export {
  type Address,
  AssertionError,
  assert,
  type Chart,
  chartOf,
  type Effects,
  isSynodError,
  type Message,
  nextRandom,
  type RandomState,
  receivedAt,
  rulesFor,
  type SendEvent,
  type StoryView,
  SynodError,
  senderOf,
  withSender,
} from '@synod/statechart/internal';
export type { ClusterConfiguration, Member } from './cluster.ts';
export { actorOf, address, nodeOf } from './define/address.ts';
export type { Envelope, Received } from './define/envelope.ts';
export { peerAddresses } from './define/peers.ts';
export { type Evidence, inRole, type NodeView, type Property, restrictToRole } from './define/property.ts';
export { defineProtocol, type HostInput, type Protocol, type ProtocolDefinition } from './define/protocol.ts';
export { send } from './define/released.ts';
export { sendToActor } from './define/send-to-actor.ts';
export type { HostValues } from './define/supplies.ts';
export {
  defineSpecification,
  type ModelDefinition,
  type MutantDefinition,
  type SimulationDefinition,
  type SpecificationDefinition,
} from './define-specification.ts';
export * from './deprecated.ts';
export type { OperationEvent, SequentialObject } from './history.ts';
export type { Membership } from './host/membership.ts';
export { forgetting, replacing } from './mutate.ts';
export { secret } from './secrets/secret-marks.ts';
export type { Oracle, SimulationConfiguration } from './simulation.ts';
export { type CheckConfiguration, type Specification, upTo } from './specification.ts';
export type { TraceRecord } from './trace.ts';
export { decodeTrace, encodeRecording, encodeTrace } from './trace-json.ts';
export { streamOf } from './values/random-stream.ts';
export { Sequence } from './values/sequence.ts';
