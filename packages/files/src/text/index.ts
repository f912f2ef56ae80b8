// Decodes bytes and text as people save them. It has no Node code, so that the inspector's page can use it.
export { type FileFormat, formatOf } from './formats.ts';
export { type JsonFault, jsonFault, parseJson } from './json.ts';
export { LineReader, linesOf } from './line-reader.ts';
export { plainChunks } from './plain-bytes.ts';
