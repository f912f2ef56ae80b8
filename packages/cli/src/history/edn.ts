// The library edn-data is not used: it reports no line numbers, silently accepts truncated files,
// and rounds large integers.
import { SynodError } from '@synod/protocol';

/**
 * Matches one EDN token: a comment, string, bracket, `#_`, character or word. A lone quote means an unterminated
 * string.
 */
const TOKEN = /\n|;.*|"[^"\\]*(?:\\[\s\S][^"\\]*)*"|#[{_]|[()[\]{}"]|\\.\w*|[^\s,;"()[\]{}]+/g;
/** JSON has the same strings and brackets. Its colons separate like commas. */
const JSON_TOKEN = /\n|"[^"\\]*(?:\\[\s\S][^"\\]*)*"|[[\]{}"]|[^\s,:"[\]{}]+/g;
const CLOSERS = new Map(Object.entries({ '(': ')', '[': ']', '{': '}', '#{': '}' }));
const CONSTANTS = new Map<string, unknown>(Object.entries({ nil: null, true: true, false: false }));
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', f: '\f' };
const MAX_DEPTH = 500;

export const invalidLineError = (line: number, what: string): SynodError =>
  new SynodError('HISTORY_INVALID', `Line ${line} ${what}.`, { details: { line } });

/**
 * Reads EDN as plain data. Keywords, symbols and integers too large for a number become strings, sets become sorted
 * lists, and tags are dropped. Its methods throw SynodError `HISTORY_INVALID`.
 */
export class EdnReader {
  readonly #tokens: Iterator<RegExpExecArray>;
  #next: string | undefined;
  #line: number;
  readonly #isJson: boolean;

  /**
   * `line` is the number of the text's first line. `isJson` reads JSON instead, because `JSON.parse` reports no line
   * numbers.
   */
  constructor(text: string, line = 1, isJson = false) {
    this.#tokens = text.matchAll(isJson ? JSON_TOKEN : TOKEN);
    this.#isJson = isJson;
    this.#line = line;
    this.#take();
  }

  /** Yields the top-level values with their line numbers. An enclosing list is unwrapped. */
  *items(): Generator<{ readonly value: unknown; readonly line: number }> {
    while (this.#hasMore(0)) {
      const line = this.#line;
      if (this.#next !== '[' && this.#next !== '(') yield { line, value: this.value() };
      else yield* this.#inside(0);
    }
  }

  /** The next value. */
  value(depth = 0): unknown {
    const line = this.#line;
    if (depth > MAX_DEPTH) throw invalidLineError(line, `is nested more than ${MAX_DEPTH} levels deep`);
    if (!this.#hasMore(depth)) throw invalidLineError(line, 'ends where a value should be');
    const token = this.#next as string;
    if (CLOSERS.has(token))
      return collection(
        token,
        Array.from(this.#inside(depth), ({ value }) => value),
        line,
      );
    if (/^[)\]}"]$/.test(token)) throw invalidLineError(line, `has a ${token} without its counterpart`);
    this.#take();
    if (this.#isJson && token === 'null') return null;
    return /^#[^#]/.test(token) ? this.value(depth + 1) : atom(token);
  }

  *#inside(depth: number): Generator<{ readonly value: unknown; readonly line: number }> {
    const line = this.#line;
    const opener = this.#next as string;
    this.#take();
    while (this.#hasMore(depth) && this.#next !== CLOSERS.get(opener))
      yield { line: this.#line, value: this.value(depth + 1) };
    if (this.#next === undefined)
      throw invalidLineError(
        line,
        `has a ${opener} that is never closed; if the file was cut off, remove its last entry`,
      );
    this.#take();
  }

  #hasMore(depth: number): boolean {
    while (this.#next === '#_') {
      this.#take();
      this.value(depth + 1);
    }
    return this.#next !== undefined;
  }

  #take(): void {
    do {
      if (this.#next?.includes('\n')) this.#line += this.#next.split('\n').length - 1;
      this.#next = this.#tokens.next().value?.[0];
    } while (this.#next === '\n' || this.#next?.startsWith(';'));
  }
}

/** Converts an EDN value to a string for use as a key. */
export const ednKeyName = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function collection(opener: string, items: unknown[], line: number): unknown {
  if (opener === '#{') return items.sort((a, b) => (ednKeyName(a) < ednKeyName(b) ? -1 : 1));
  if (opener !== '{') return items;
  if (items.length % 2 === 1) throw invalidLineError(line, 'has a map in which a key has no value');
  return Object.fromEntries(items.flatMap((key, at) => (at % 2 === 0 ? [[ednKeyName(key), items[at + 1]]] : [])));
}

function atom(token: string): unknown {
  if (token.startsWith(':')) return token.slice(1);
  if (token.startsWith('"')) return token.slice(1, -1).replace(/\\(u[\da-fA-F]{4}|.)/g, unescaped);
  if (CONSTANTS.has(token)) return CONSTANTS.get(token);
  const [, digits] = /^([-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?)[NM]?$/.exec(token) ?? [];
  if (digits === undefined) return token;
  return Math.abs(Number(digits)) > Number.MAX_SAFE_INTEGER ? digits : Number(digits);
}

const unescaped = (_: string, code: string): string =>
  code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code);
