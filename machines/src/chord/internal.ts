// For Synod's other packages. This entry is not published.

export type { ChordContext, ChordEmitted, KeyFound } from './context.ts';
export { identifierOf } from './identifiers.ts';
