export type { ChordInput } from './context.ts';
export * from './deprecated.ts';
export { chord } from './machine.ts';
export { specification } from './verify/specification.ts';
