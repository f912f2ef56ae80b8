// The parts that every host needs to run a protocol.
// This entry is for Synod's other packages, and is not published.

export { describeIssues } from '@synod/statechart/internal';
export { checkNodeOptions } from './check-node-options.ts';
export { applyDurable, type DurableChange, type DurableState, durableChanges, durableState } from './durable.ts';
export { impureProtocol, refuseImpure } from './impure.ts';
export type {
  FactChanged,
  GossipRequest,
  MemberChanged,
  MemberHeard,
  MemberStatus,
  MembershipCalls,
  MembershipEvent,
  MembershipRefused,
  MembershipRequest,
  MemberView,
  Metadata,
  ServiceRecipe,
} from './membership.ts';
export { messageFromPlainData, messageToPlainData } from './message-values.ts';
export { type MessageValidation, validateMessage } from './messages.ts';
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
export { checkSerialisable, isPlainData, MAX_DEPTH } from './serialisable.ts';
export type { ChannelMessage, SnapshotEvent, SnapshotRecipe, SnapshotRequest } from './snapshot.ts';
export { type ActorOutput, type HostStep, isSentBeforeDurable, Stepper, type TimerEffect } from './stepper.ts';
