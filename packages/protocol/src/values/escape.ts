/** Control characters, Unicode's line separators, and the characters that override the direction of text. */
const CONTROLS = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const escapeOf = (sign: string): string =>
  SHORT_ESCAPES[sign] ?? `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Escapes all control characters. */
export const escapeLine = (text: string): string => text.replace(CONTROLS, escapeOf);

/** Escapes control characters except line feeds and tabs. Strings in JSON and JavaScript keep their values. */
export const escapeText = (text: string): string =>
  text.replace(CONTROLS, (sign) => (sign === '\n' || sign === '\t' ? sign : escapeOf(sign)));

/** The signs of pragmas that compilers and test runners find in the middle of a comment, or even in a string. */
const PRAGMA_SIGNS = /@(?=(?:vitest|jest)-environment|module-tag|jsx|flow\b)|(?<=source(?:Mapping)?URL)=/g;

/** Like `escapeText`, for generated code. No text in the result is a pragma, unless it begins a comment. */
export const escapeSource = (text: string): string => escapeText(text).replace(PRAGMA_SIGNS, escapeOf);

/** The first signs of what GitHub Actions takes as a command: `::` at the start of a line, and `##[` anywhere. */
const COMMAND_SIGNS = /:(?=:)(?<=^[\s\p{Cf}]*:)|#(?=#\[)/gmu;

/** Escapes the workflow commands in a text for a log. Strings in JSON and JavaScript keep their values. */
export const escapeCommands = (text: string): string => text.replace(COMMAND_SIGNS, escapeOf);

/** Joins the lines of a message. No text in them can add a line, or control a terminal or a workflow. */
export const joinEscaped = (lines: readonly string[]): string => escapeCommands(lines.map(escapeLine).join('\n'));
