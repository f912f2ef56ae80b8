export type { ChordInput } from './context.ts';
export { chord } from './machine.ts';
export { specification } from './verify/specification.ts';
