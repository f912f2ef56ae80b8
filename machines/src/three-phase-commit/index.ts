export { coordinator, participant, quorumCoordinator, quorumParticipant } from './protocol.ts';
export { specification } from './verify/specification.ts';
