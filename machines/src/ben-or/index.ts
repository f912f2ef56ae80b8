export { benOr } from './machine.ts';
export { specification } from './verify/specification.ts';
