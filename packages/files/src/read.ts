import { isSynodError, SynodError } from '@synod/protocol';
import { linesOf } from './lines.ts';
import { formatOf, parseJson } from './text/index.ts';

/** Larger texts are refused, because V8 has no string for 512 MiB. In characters. */
const MAX_TEXT = 500 * 1024 * 1024;

/**
 * Reads a text file. Its line ends become line feeds.
 * @throws SynodError `FILE_UNREADABLE`.
 */
export function readText(path: string): string {
  const lines: string[] = [];
  let length = 0;
  for (const line of linesOf(path)) {
    lines.push(line);
    length += line.length + 1;
    if (length > MAX_TEXT)
      throw new SynodError('FILE_UNREADABLE', `Cannot read ${path}: only a trace may be larger than 500 MiB.`);
  }
  return lines.join('\n');
}

/**
 * Reads a JSON file that a person writes, which may have comments and trailing commas. `kind` is its name in `formatOf`.
 * @throws SynodError `FILE_UNREADABLE`; `code` if the file is not JSON or of another kind; and what `parse` throws, with the path.
 */
export function readJson<T>(path: string, kind: string, code: string, parse: (value: unknown) => T): T {
  const text = readText(path);
  const found = formatOf(text);
  if (found && found.name !== kind)
    throw new SynodError(code, `${path} is a ${found.name}, not a ${kind}; ${found.use}.`);
  const value = parseJson(text, `The ${kind} ${path}`, code);
  return inFile(path, () => parse(value));
}

/** Puts the path before the messages of errors. */
export function inFile<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw isSynodError(error) ? new SynodError(error.code, `${path}: ${error.message}`, { cause: error }) : error;
  }
}
