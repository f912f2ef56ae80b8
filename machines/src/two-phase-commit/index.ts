export type {
  CoordinatorContext,
  CoordinatorDurable,
  CoordinatorInput,
  ParticipantContext,
  ParticipantDurable,
  ParticipantInput,
  TwoPhaseSettings,
} from './context.ts';
export { coordinatorMachine } from './coordinator.ts';
export type * from './deprecated.ts';
export type { CommitEvent, CommitMessage, CoordinatorRequest, Operations } from './messages.ts';
export { participantMachine } from './participant.ts';
export type { CommitEmitted } from './participant-rules.ts';
export { coordinator, participant } from './protocol.ts';
export { type ResourceContext, type ResourceInput, resource } from './resource.ts';
export { resourceManager, transactionManager } from './verify/gray-lamport.ts';
export { blocked, commitProperties } from './verify/properties.ts';
export { specification } from './verify/specification.ts';
