// Released names of `synod/machines/multi-paxos` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  AppliedEntry,
} from '../_shared/replicated/index.ts';
export type {
  /** @deprecated Internal. */
  Ballot,
} from '../paxos/ballot.ts';
export type {
  /** @deprecated Internal. */
  MultiPaxosDurableState,
  /** @deprecated Internal. */
  MultiPaxosDurableState as Durable,
  /** @deprecated Internal. */
  ReplicaContext,
  /** @deprecated Internal. */
  ReplicaInput,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  Log,
} from './log.ts';
export {
  /** @deprecated Internal. */
  replicaMachine,
} from './machine.ts';
export type {
  /** @deprecated Internal. */
  PaxosMessage,
  /** @deprecated Internal. */
  Proposal,
  /** @deprecated Internal. */
  ReplicaEvent,
  /** @deprecated Internal. */
  ReplicaMessage,
  /** @deprecated Internal. */
  SlotProposal,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  ReplicaEmitted,
} from './rules.ts';
export {
  /** @deprecated Internal. */
  models,
} from './verify/model.ts';
export {
  /** @deprecated Internal. */
  mutantsOf,
} from './verify/mutants.ts';
export {
  /** @deprecated Internal. */
  multiPaxosProperties,
} from './verify/properties.ts';
