import { closeSync, openSync, writeFileSync } from 'node:fs';
import { unwritable } from '@synod/files/internal';

/** Minimum characters per write. */
const CHUNK = 256 * 1024;

/** The path of a trace, and that of the draft which the main thread has begun for it. */
export interface TraceFile {
  readonly path: string;
  readonly draft: string;
}

/**
 * Writes a trace to a file, one record per line.
 * It writes continuously, because the trace of a long run does not fit into memory.
 */
export class TraceWriter {
  readonly #path: string;
  readonly #file: number;
  #lines: string[] = [];
  #size = 0;

  /** @throws SynodError `FILE_UNWRITABLE`. */
  constructor({ path, draft }: TraceFile) {
    this.#path = path;
    try {
      this.#file = openSync(draft, 'w');
    } catch (cause) {
      throw unwritable(path, cause);
    }
  }

  add(line: string): void {
    this.#lines.push(line, '\n');
    this.#size += line.length;
    if (this.#size > CHUNK) this.#flush();
  }

  close(): void {
    this.#flush();
    closeSync(this.#file);
  }

  #flush(): void {
    try {
      writeFileSync(this.#file, this.#lines.join(''));
    } catch (cause) {
      throw unwritable(this.#path, cause);
    }
    this.#lines = [];
    this.#size = 0;
  }
}
