// The definition of a protocol, its addresses and its messages.
// This entry is for Synod's other packages, and is not published.

export { ENTITY_OUTBOX } from '@synod/statechart/internal';
export { isActorName, isAddress, isName } from './address.ts';
export { toReceivedEvent, toTimedEvent, type VectorTimestamp } from './envelope.ts';
export {
  type EvidenceFact,
  type EvidenceWait,
  type NetworkView,
  type StateProperty,
  type StepProperty,
  viewOf,
} from './property.ts';
export { isProtocol } from './protocol.ts';
export { isSingletonAddress, singletonNodeOf } from './singleton-address.ts';
export { type HostValueSource, randomKey, seededEntropy, withHostValues } from './supplies.ts';
export type { SystemServices } from './system-actors.ts';
export type { MessageFor } from './typed-address.ts';
