import { styleText } from 'node:util';
import { escapeCommands, escapeLine, escapeText, isPlainObject } from '@synod/protocol/internal/values';

/** The colours and weights that reports use. None of them can hide or move text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these sequences start with ESC
const STYLES = /(\x1b\[(?:1|2|22|3[1-69])m)/;

/** Escapes control characters and workflow commands. Colour codes are kept if the stream supports colour. */
export function escapeFor(stream: NodeJS.WriteStream, given: string): string {
  const text = escapeCommands(given);
  if (styleText('red', '.', { stream }) === '.') return escapeText(text);
  return text
    .split(STYLES)
    .map((part, index) => (index % 2 === 0 ? escapeText(part) : part))
    .join('');
}

/**
 * Escapes all strings and keys in plain data, also for a pipe, which may end at a terminal or in the log of a build.
 * Apply it to the user's names before they go into a report:
 * `escapeFor` cannot distinguish their line feeds and colours from those of the report.
 */
export const forTerminal = <T>(data: T): T => escapeStrings(data) as T;

function escapeStrings(data: unknown): unknown {
  if (typeof data === 'string') return escapeLine(data);
  if (Array.isArray(data)) return data.map(escapeStrings);
  if (!isPlainObject(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [escapeLine(key), escapeStrings(value)]));
}
