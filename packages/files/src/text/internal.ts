// For Synod's other packages. This entry is not published.

export { type FileFormat, formatOf } from './formats.ts';
export { type JsonFault, jsonFault, parseJson } from './json.ts';
export { exceededJsonLimit, FILE_LIMITS, type FileLimit, JSON_DEPTHS } from './limits.ts';
export { LineReader, linesOf } from './line-reader.ts';
export { plainChunks } from './plain-bytes.ts';
