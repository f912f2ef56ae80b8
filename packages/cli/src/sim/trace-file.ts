import { closeSync, openSync, writeSync } from 'node:fs';
import { unwritable } from '@synod/files/internal';

/** Minimum characters per write. */
const CHUNK = 256 * 1024;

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
  constructor(path: string) {
    this.#path = path;
    try {
      this.#file = openSync(path, 'w');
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
      writeSync(this.#file, this.#lines.join(''));
    } catch (cause) {
      throw unwritable(this.#path, cause);
    }
    this.#lines = [];
    this.#size = 0;
  }
}
