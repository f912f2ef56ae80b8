// Released names of `synod/machines/two-phase-commit` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  CoordinatorContext,
  /** @deprecated Internal. */
  CoordinatorDurable,
  /** @deprecated Internal. */
  CoordinatorInput,
  /** @deprecated Internal. */
  ParticipantContext,
  /** @deprecated Internal. */
  ParticipantDurable,
  /** @deprecated Internal. */
  ParticipantInput,
  /** @deprecated Internal. */
  TwoPhaseSettings,
  /** @deprecated Internal. */
  TwoPhaseSettings as Settings,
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
  Operations,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  participantMachine,
} from './participant.ts';
export type {
  /** @deprecated Internal. */
  CommitEmitted,
} from './participant-rules.ts';
export type {
  /** @deprecated Internal. */
  ResourceContext,
  /** @deprecated Internal. */
  ResourceInput,
} from './resource.ts';
export {
  /** @deprecated Internal. */
  resourceManager,
  /** @deprecated Internal. */
  transactionManager,
} from './verify/gray-lamport.ts';
export {
  /** @deprecated Internal. */
  blocked,
  /** @deprecated Internal. */
  commitProperties,
} from './verify/properties.ts';
