export type { SwimSettings } from './context.ts';
export { swimProtocol } from './protocol.ts';
export { type SwimOptions, swim } from './recipe.ts';
export { specification } from './verify/specification.ts';
