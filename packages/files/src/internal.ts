// For Synod's other packages. This entry is not published.

export { isSystemError, unreadable, unwritable } from './files.ts';
export { noteInput, trackInputs } from './inputs.ts';
export type { FileKind } from './kinds.ts';
export { linesOf } from './lines.ts';
export { inFile, readJson, readText } from './read.ts';
export { beginWrite, checkWrite, writeChunks, writeText } from './write.ts';
