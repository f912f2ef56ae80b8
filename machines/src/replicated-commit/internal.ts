// For Synod's other packages. This entry is not published.

export type { CoordinatorContext } from './coordinator.ts';
export { type CommitRole, stepChart } from './hosting.ts';
export { type Branch, toCoordinator, toParticipant } from './messages.ts';
export type { ParticipantContext } from './participant.ts';
export { KEEP_MS } from './timing.ts';
