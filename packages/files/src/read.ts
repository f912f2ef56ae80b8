import { isSynodError, SynodError } from '@synod/protocol';
import { linesOf } from './lines.ts';
import { formatOf } from './text/formats.ts';
import { parseJson } from './text/json.ts';
import { FILE_LIMITS, type FileLimit, JSON_DEPTHS } from './text/limits.ts';

/**
 * Reads a text file. Its line ends become line feeds.
 * @throws SynodError `FILE_UNREADABLE`.
 */
export const readText = (path: string, limit: FileLimit = FILE_LIMITS.settings): string =>
  [...linesOf(path, limit)].join('\n');

/**
 * Reads a user-written JSON file, which may have comments and trailing commas. `kind` is the expected format, as
 * `formatOf` names it.
 * @throws SynodError `FILE_UNREADABLE`; `code` if the file is not JSON or of another kind; and what `parse` throws,
 * with the path.
 */
export function readJson<T>(path: string, kind: string, code: string, parse: (value: unknown) => T): T {
  const text = readText(path);
  const found = formatOf(text);
  if (found && found.name !== kind)
    throw new SynodError(code, `${path} is a ${found.name}, not a ${kind}; ${found.use}.`);
  const value = parseJson(text, `The ${kind} ${path}`, code, JSON_DEPTHS.settings);
  return inFile(path, () => parse(value));
}

/** Runs `read`, and prefixes the message of any `SynodError` with the path. */
export function inFile<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw isSynodError(error) ? new SynodError(error.code, `${path}: ${error.message}`, { cause: error }) : error;
  }
}
