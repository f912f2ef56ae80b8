export {
  type Address,
  AssertionError,
  addressOf,
  asAssign,
  assert,
  type Chart,
  callerOf,
  chartOf,
  deadline,
  dueAt,
  type Effects,
  isSynodError,
  type Message,
  nextRandom,
  type RandomState,
  type RuleSet,
  receivedAt,
  rulesFor,
  type SendEvent,
  type StoryView,
  SynodError,
  seedOf,
  senderOf,
  withCaller,
  withSender,
} from '@synod/statechart/internal';
export type { MatchesShape, Migration } from '@synod/statechart/internal/host';
export { actorOf, address, nodeOf } from './define/address.ts';
export type { Envelope, Received } from './define/envelope.ts';
export { peerAddresses } from './define/peers.ts';
export { type Evidence, inRole, type NodeView, type Property, restrictToRole } from './define/property.ts';
export { defineProtocol, type HostInput, type Protocol, type ProtocolDefinition } from './define/protocol.ts';
export { send } from './define/send.ts';
export { sendToActor } from './define/send-to-actor.ts';
export { singletonAddress } from './define/singleton-address.ts';
export type { HostValues } from './define/supplies.ts';
export {
  type AskInput,
  fromAsk,
  fromRegistry,
  fromWatch,
  type RegistryChanged,
  type Terminated,
} from './define/system-actors.ts';
export type { AddressOf } from './define/typed-address.ts';
export type { Membership } from './host/membership.ts';
export { secret } from './secrets/secret-marks.ts';
export { decodeTrace, encodeRecording, encodeTrace } from './trace/json.ts';
export type { TraceRecord } from './trace/trace.ts';
export { streamOf } from './values/random-stream.ts';
export { Sequence } from './values/sequence.ts';
export type { ClusterConfiguration, Member } from './verify/cluster.ts';
export {
  defineSpecification,
  type ModelDefinition,
  type MutantDefinition,
  type SimulationDefinition,
  type SpecificationDefinition,
} from './verify/define-specification.ts';
export type { OperationEvent, SequentialObject } from './verify/history.ts';
export type { Lesson } from './verify/lesson.ts';
export { forgetting, replacing } from './verify/mutate.ts';
export type { Oracle, SimulationConfiguration } from './verify/simulation.ts';
export { type CheckConfiguration, type Specification, upTo } from './verify/specification.ts';
