export * from './deprecated.ts';
export { causalStore } from './machine.ts';
export { specification } from './verify/specification.ts';
