// For Synod's other packages. This entry is not published.

export { isSystemError, unreadable, unwritable, writeText } from './files.ts';
export { linesOf } from './lines.ts';
export { inFile, readJson, readText } from './read.ts';
export { writeWhole } from './whole-file.ts';
