export { coordinator } from './coordinator.ts';
export { replica } from './replica.ts';
export { specification } from './verify/specification.ts';
