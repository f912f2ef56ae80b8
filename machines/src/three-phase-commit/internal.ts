// For Synod's other packages. This entry is not published, and does not load the specification.

export type { CoordinatorContext, ParticipantContext, ThreePhaseSettings } from './context.ts';
export { quorumCoordinator, quorumParticipant } from './protocol.ts';
