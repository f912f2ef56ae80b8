// For Synod's other packages. This entry is not published.

export type { CoordinatorContext, ParticipantContext, ThreePhaseSettings } from './context.ts';
export { quorumCoordinator, quorumParticipant } from './protocol.ts';
