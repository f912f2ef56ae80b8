export type { Decided } from '../two-phase-commit/atomic-commitment.ts';
export type {
  CoordinatorContext,
  CoordinatorInput,
  ParticipantContext,
  ParticipantInput,
  ThreePhaseSettings,
} from './context.ts';
export { coordinatorMachine } from './coordinator.ts';
export type * from './deprecated.ts';
export type { CommitEvent, CommitMessage, CoordinatorRequest, ParticipantRequest } from './messages.ts';
export { participantMachine } from './participant.ts';
export { coordinator, participant, quorumCoordinator, quorumParticipant } from './protocol.ts';
export { quorumCoordinatorMachine } from './quorum-coordinator.ts';
export { quorumParticipantMachine } from './quorum-participant.ts';
export { atomicCommitment, nonblocking } from './verify/properties.ts';
export { specification } from './verify/specification.ts';
