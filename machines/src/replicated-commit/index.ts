export { coordinator } from './coordinator.ts';
export { participant } from './participant.ts';
export { specification } from './verify/specification.ts';
