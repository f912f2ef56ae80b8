// Released names of `synod/files` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  isSystemError,
  /** @deprecated Internal. */
  unreadable,
  /** @deprecated Internal. */
  unwritable,
  /** @deprecated Internal. */
  writeText,
} from './files.ts';
export {
  /** @deprecated Internal. */
  linesOf,
} from './lines.ts';
export {
  /** @deprecated Internal. */
  inFile,
  /** @deprecated Internal. */
  readJson,
  /** @deprecated Internal. */
  readText,
} from './read.ts';
export {
  /** @deprecated Internal. */
  writeWhole,
} from './whole-file.ts';
