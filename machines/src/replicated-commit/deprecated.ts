// Released names of `synod/machines/replicated-commit` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  CoordinatorContext,
} from './coordinator.ts';
export {
  /** @deprecated Internal. */
  type CommitRole,
  /** @deprecated Internal. */
  type CommitRole as Chart,
  /** @deprecated Internal. */
  stepChart,
} from './hosting.ts';
export {
  /** @deprecated Internal. */
  type Branch,
  /** @deprecated Internal. */
  type ToCoordinator,
  /** @deprecated Internal. */
  type ToParticipant,
  /** @deprecated Internal. */
  toCoordinator,
  /** @deprecated Internal. */
  toParticipant,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  ParticipantContext,
} from './participant.ts';
export {
  /** @deprecated Internal. */
  KEEP_MS,
} from './timing.ts';
