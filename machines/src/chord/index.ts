export type { ChordContext, ChordEmitted, ChordInput, KeyFailed, KeyFound } from './context.ts';
export { type Identifier, identifierOf, inRange } from './identifiers.ts';
export { chord } from './machine.ts';
export type { ChordEvent, ChordMessage, Item } from './messages.ts';
export { specification } from './verify/specification.ts';
