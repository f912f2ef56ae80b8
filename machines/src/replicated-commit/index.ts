export { type CoordinatorContext, coordinator } from './coordinator.ts';
export { type Chart, stepChart } from './hosting.ts';
export { type Branch, type ToCoordinator, type ToParticipant, toCoordinator, toParticipant } from './messages.ts';
export { type ParticipantContext, participant } from './participant.ts';
export { specification } from './specification.ts';
export { KEEP_MS } from './timing.ts';
