// Released names of `synod/machines/three-phase-commit` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  Decided,
} from '../two-phase-commit/atomic-commitment.ts';
export type {
  /** @deprecated Internal. */
  CoordinatorContext,
  /** @deprecated Internal. */
  CoordinatorInput,
  /** @deprecated Internal. */
  ParticipantContext,
  /** @deprecated Internal. */
  ParticipantInput,
  /** @deprecated Internal. */
  ThreePhaseSettings,
  /** @deprecated Internal. */
  ThreePhaseSettings as Settings,
} from './context.ts';
export {
  /** @deprecated Internal. */
  coordinatorMachine,
} from './coordinator.ts';
export type {
  /** @deprecated Internal. */
  CommitEvent,
  /** @deprecated Internal. */
  CommitMessage,
  /** @deprecated Internal. */
  CoordinatorRequest,
  /** @deprecated Internal. */
  ParticipantRequest,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  participantMachine,
} from './participant.ts';
export {
  /** @deprecated Internal. */
  quorumCoordinatorMachine,
} from './quorum-coordinator.ts';
export {
  /** @deprecated Internal. */
  quorumParticipantMachine,
} from './quorum-participant.ts';
export {
  /** @deprecated Internal. */
  atomicCommitment,
  /** @deprecated Internal. */
  nonblocking,
} from './verify/properties.ts';
