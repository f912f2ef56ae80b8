import { closeSync, fstatSync, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { unwritable } from '@synod/files/internal';
import { encodeRecording, type TraceRecord } from '@synod/protocol';
import { recordingHeader } from '@synod/protocol/internal/trace';

/**
 * Appends the trace of a node to a file, across restarts. It writes each record to the operating system before the
 * recorded effect happens. Even after `kill -9`, the file therefore explains everything that other nodes have seen of
 * this node.
 * @throws SynodError `FILE_UNWRITABLE`.
 */
export class TraceRecorder {
  readonly #path: string;
  readonly #file: number;
  #failed = false;

  constructor(path: string, about: Readonly<Record<string, unknown>>) {
    this.#path = path;
    try {
      mkdirSync(dirname(path), { recursive: true });
      this.#file = openSync(path, 'a+');
      // Keep a line that was cut off by a crash separate from the new header.
      writeSync(this.#file, `${endsInLine(this.#file) ? '' : '\n'}${JSON.stringify(recordingHeader(about))}\n`);
    } catch (cause) {
      throw unwritable(path, cause);
    }
  }

  /** Never throws, so that the recorded system is not affected. Calls `onFailure` once if writing fails. */
  add(record: TraceRecord, onFailure: (error: unknown) => void): void {
    if (this.#failed) return;
    try {
      writeSync(this.#file, `${encodeRecording(record)}\n`);
    } catch (cause) {
      this.#failed = true;
      onFailure(unwritable(this.#path, cause));
    }
  }

  close(): void {
    closeSync(this.#file);
  }
}

function endsInLine(file: number): boolean {
  const { size } = fstatSync(file);
  if (size === 0) return true;
  const last = Buffer.alloc(1);
  readSync(file, last, 0, 1, size - 1);
  return last[0] === 0x0a;
}
