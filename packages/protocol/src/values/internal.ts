// Compares, copies and prints plain values.
// This entry is for Synod's other packages, and is not published.

export { SequenceComparer } from './agreement.ts';
export { builtInStateOf } from './built-in-state.ts';
export { canonical } from './canonical.ts';
export { BY_VALUE, type Equality, firstDifference } from './difference.ts';
export { escapeCommands, escapeLine, escapeSource, escapeText, joinEscaped } from './escape.ts';
export { contentsOf, isIterator, isReadable, withSymbolFields } from './instance-contents.ts';
export * from './literal.ts';
export { isObject, isPlain, isPlainObject } from './plain.ts';
export { RandomStream, seedOf } from './random-stream.ts';
