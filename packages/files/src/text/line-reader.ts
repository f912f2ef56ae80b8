import { SynodError } from '@synod/protocol';
import { describeBinaryFileType } from './kind-of-bytes.ts';
import { FILE_LIMITS, type FileLimit, MIB } from './limits.ts';
import { concatBytes, createUtf8Decoder } from './plain-bytes.ts';

/** The longest line, in bytes. V8 cannot hold a string of 512 MiB. */
const MAX_LINE = 256 * MIB;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

const text = new TextDecoder('utf-8', { fatal: true });

/**
 * Turns the bytes of a text file into lines, piece by piece. It accepts UTF-8 and UTF-16, with or without a byte order
 * mark, any line ends, and gzip. `name` names the file in errors.
 */
export class LineReader {
  readonly #name: string;
  readonly #decode: ReturnType<typeof createUtf8Decoder>;
  /** The beginning of a line that has not ended yet. */
  #rest: Uint8Array[] = [];
  #restLength = 0;
  /** How many lines were returned. */
  #count = 0;
  #bytes = 0;
  readonly #limit: FileLimit;

  constructor(name: string, limit: FileLimit = FILE_LIMITS.stream) {
    this.#name = name;
    this.#limit = limit;
    this.#decode = createUtf8Decoder(name);
  }

  /**
   * Returns the lines that end in these bytes.
   * @throws SynodError `FILE_UNREADABLE` if the file is not text, or exceeds the limit.
   */
  push(bytes: Uint8Array): readonly string[] {
    return [...this.batches(bytes)].flat();
  }

  /** Returns the remaining lines. @throws SynodError `FILE_UNREADABLE`. */
  end(): readonly string[] {
    const lines = [...this.batches(new Uint8Array(), true)].flat();
    return this.#restLength === 0 ? lines : [...lines, ...this.#decoded(this.#takeRest())];
  }

  /** Like `push`, but yields the lines in batches, one per MiB of decompressed text. */
  *batches(bytes: Uint8Array, isLast = false): Generator<readonly string[]> {
    for (const plain of this.#decode(bytes, isLast)) {
      const kind = this.#bytes === 0 && plain.length > 0 ? describeBinaryFileType(plain) : undefined;
      if (kind !== undefined) throw this.#refusal(`it is ${kind}; give a text file`);
      this.#bytes += plain.length;
      if (this.#bytes > this.#limit.bytes) throw this.#tooLarge(`${this.#limit.bytes / MIB} MiB of text`);
      for (let at = 0; at < plain.length; at += MIB) yield this.#linesIn(plain.subarray(at, at + MIB));
    }
  }

  #linesIn(bytes: Uint8Array): readonly string[] {
    // A carriage return in the last byte may be the first half of a line end.
    const feed = bytes.lastIndexOf(LINE_FEED) + 1;
    const end = feed || bytes.subarray(0, -1).lastIndexOf(CARRIAGE_RETURN) + 1;
    const whole = end === 0 ? undefined : this.#takeRest(bytes.subarray(0, feed ? end - 1 : end));
    if (end < bytes.length) {
      // A copy, because the caller may use its buffer again.
      this.#rest.push(concatBytes([bytes.subarray(end)]));
      this.#restLength += bytes.length - end;
    }
    if (this.#restLength > MAX_LINE) throw this.#refusal(`line ${this.#count + 1} is longer than 256 MiB`);
    return whole ? this.#decoded(whole) : [];
  }

  #takeRest(more: Uint8Array = new Uint8Array()): Uint8Array {
    const whole = this.#rest.length === 0 ? more : concatBytes([...this.#rest, more]);
    this.#rest = [];
    this.#restLength = 0;
    return whole;
  }

  /** `bytes` are whole lines, without the last line end. */
  #decoded(bytes: Uint8Array): readonly string[] {
    let lines: readonly string[];
    try {
      lines = split(text.decode(bytes));
    } catch {
      lines = this.#eachDecoded(bytes);
    }
    this.#count += lines.length;
    if (this.#count > this.#limit.lines) throw this.#tooLarge(`${this.#limit.lines.toLocaleString('en-US')} lines`);
    return lines;
  }

  /**
   * Decodes line by line to locate invalid UTF-8. An incomplete last character is tolerated, because a killed writer
   * can leave one.
   */
  #eachDecoded(bytes: Uint8Array): readonly string[] {
    const lines: string[] = [];
    for (let begin = 0, end = 0; begin <= bytes.length; begin = end + 1) {
      end = bytes.indexOf(LINE_FEED, begin);
      if (end < 0) end = bytes.length;
      const line = bytes.subarray(begin, end);
      try {
        for (const each of split(new TextDecoder('utf-8', { fatal: true }).decode(line, { stream: true })))
          lines.push(each);
      } catch (cause) {
        const column = new TextDecoder().decode(line).indexOf('\ufffd') + 1;
        const place = `line ${this.#count + lines.length + 1}, column ${column}`;
        throw this.#refusal(`${place} is not UTF-8; save the file with the encoding UTF-8`, cause);
      }
    }
    return lines;
  }

  #tooLarge(limit: string): SynodError {
    return this.#refusal(`it has more than ${limit}, which is the limit for this kind of file`);
  }

  #refusal(why: string, cause?: unknown): SynodError {
    return new SynodError('FILE_UNREADABLE', `Cannot read ${this.#name}: ${why}.`, { cause });
  }
}

/** Splits text into lines. Most files have only line feeds, which need no regular expression. */
function split(text: string): readonly string[] {
  if (!text.includes('\r')) return text.split('\n');
  // The final line feed was removed, but a carriage return may remain.
  return (text.endsWith('\r') ? text.slice(0, -1) : text).split(/\r\n?|\n/);
}

/**
 * Reads the lines of a stream. `name` names it in errors.
 * @throws SynodError `FILE_UNREADABLE`, and what reading throws.
 */
export async function* linesOf(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
  limit?: FileLimit,
): AsyncGenerator<string, void> {
  const reader = new LineReader(name, limit);
  for await (const chunk of chunks) for (const lines of reader.batches(chunk)) for (const line of lines) yield line;
  for (const line of reader.end()) yield line;
}
