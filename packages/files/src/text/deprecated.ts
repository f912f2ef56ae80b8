// Released names of `synod/files/text` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type FileFormat,
  /** @deprecated Internal. */
  formatOf,
} from './formats.ts';
export {
  /** @deprecated Internal. */
  type JsonFault,
  /** @deprecated Internal. */
  jsonFault,
  /** @deprecated Internal. */
  parseJson,
} from './json.ts';
export {
  /** @deprecated Internal. */
  exceededJsonLimit,
  /** @deprecated Internal. */
  FILE_LIMITS,
  /** @deprecated Internal. */
  type FileLimit,
  /** @deprecated Internal. */
  JSON_DEPTHS,
} from './limits.ts';
export {
  /** @deprecated Internal. */
  LineReader,
  /** @deprecated Use `linesOf` of `synod/trace`. */
  linesOf,
} from './line-reader.ts';
export {
  /** @deprecated Internal. */
  plainChunks,
} from './plain-bytes.ts';
