// Released names of `synod/machines/paxos` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  acceptorMachine,
} from './acceptor.ts';
export type {
  /** @deprecated Internal. */
  Ballot,
} from './ballot.ts';
export type {
  /** @deprecated Internal. */
  AcceptorContext,
  /** @deprecated Internal. */
  AcceptorInput,
  /** @deprecated Internal. */
  LearnerContext,
  /** @deprecated Internal. */
  LearnerInput,
  /** @deprecated Internal. */
  ProposerContext,
  /** @deprecated Internal. */
  ProposerInput,
  /** @deprecated Internal. */
  ProposerSettings,
  /** @deprecated Internal. */
  Quorums,
} from './context.ts';
export {
  /** @deprecated Internal. */
  learnerMachine,
} from './learner.ts';
export type {
  /** @deprecated Internal. */
  ChosenKnown,
  /** @deprecated Internal. */
  PaxosMessage,
  /** @deprecated Internal. */
  Proposal,
  /** @deprecated Internal. */
  ProposerRequest,
  /** @deprecated Internal. */
  Value,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  proposerMachine,
} from './proposer.ts';
export {
  /** @deprecated Internal. */
  paxosProperties,
} from './verify/properties.ts';
