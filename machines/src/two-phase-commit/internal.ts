// For Synod's other packages. This entry is not published.

export type { CoordinatorContext, ParticipantContext, TwoPhaseSettings } from './context.ts';
export { coordinator, participant } from './protocol.ts';
