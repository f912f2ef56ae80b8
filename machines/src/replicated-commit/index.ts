export { type CoordinatorContext, coordinator } from './coordinator.ts';
export type * from './deprecated.ts';
export { type CommitRole, stepChart } from './hosting.ts';
export { type Branch, type ToCoordinator, type ToParticipant, toCoordinator, toParticipant } from './messages.ts';
export { type ParticipantContext, participant } from './participant.ts';
export { KEEP_MS } from './timing.ts';
export { specification } from './verify/specification.ts';
