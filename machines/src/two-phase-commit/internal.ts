// For Synod's other packages. This entry is not published, and does not load the specification.

export type { CoordinatorContext, ParticipantContext, TwoPhaseSettings } from './context.ts';
export { coordinator, participant } from './protocol.ts';
