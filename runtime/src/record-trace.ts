import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { encodeRecording, encodeTrace, SynodError } from '@synod/protocol';
import { recordingHeader } from '@synod/protocol/internal/trace';
import { checkOptions, describeError } from '@synod/statechart/internal';
import { Subscription } from 'rxjs';
import type { NodeSystem } from './node-system.ts';
import type { System } from './system.ts';

/** The options of `recordTrace`. */
export interface RecordTraceOptions {
  /** Data for the file's header. `synod validate` takes `machine` as the default of `--machine`. */
  readonly about?: Readonly<Record<string, unknown>>;
}

/** A running recording. */
export interface TraceRecording {
  /** Resolves when the file is closed; with the error if a write failed. */
  readonly closed: Promise<SynodError | undefined>;
  /** Ends the recording before the system stops. */
  stop(): void;
}

const NEWLINE = 0x0a;

/**
 * Records what a system does from now until it stops, in a file for `synod validate`. Each record is written before its
 * effect happens, so even after `kill -9` the file explains all that other nodes have seen. If a write fails, the
 * recording ends, the system logs the error and runs on.
 *
 * A node that restarts from its storage continues its file, if that was recorded to the end. Any other file at `path`
 * is renamed to `PATH.1`, or the next free number.
 * @throws SynodError `FILE_UNWRITABLE`.
 */
export function recordTrace(system: System, path: string, options: RecordTraceOptions = {}): TraceRecording {
  checkOptions('recordTrace', options, 'about');
  const isRestart = (system as NodeSystem).internals.incarnation > 1;
  const file = openRecording(path, isRestart, encodeTrace(recordingHeader({ node: system.node, ...options.about })));
  const subscription = new Subscription();
  let settle: (error: SynodError | undefined) => void;
  const closed = new Promise<SynodError | undefined>((resolve) => {
    settle = resolve;
  });
  const close = (isWhole: boolean, error?: SynodError) => {
    if (subscription.closed) return;
    subscription.unsubscribe();
    if (!isWhole) markUnfinished(file);
    fs.close(file, () => settle(error));
  };
  // The validator recognises a restart by the number 1, whoever else has subscribed to the trace before.
  let seq = 0;
  const records = system.trace$.subscribe({
    next: (record) => {
      if (subscription.closed) return;
      try {
        fs.writeFileSync(file, `${encodeRecording({ ...record, seq: ++seq })}\n`);
      } catch (cause) {
        close(false, unwritable(path, cause));
      }
    },
    complete: () => close(true),
  });
  subscription.add(records);
  void closed.then((error) => error && system.failed('The recording', error));
  return { closed, stop: () => close(false) };
}

function openRecording(path: string, isRestart: boolean, header: string): number {
  let file: number | undefined;
  try {
    fs.mkdirSync(dirname(path), { recursive: true });
    const old = fs.statSync(path, { throwIfNoEntry: false });
    if (old?.isFile() && old.size > 0 && !(isRestart && lastByte(path, old.size) === NEWLINE)) setAside(path);
    file = fs.openSync(path, 'a');
    fs.writeFileSync(file, `${header}\n`);
    return file;
  } catch (cause) {
    if (file !== undefined) fs.closeSync(file);
    throw unwritable(path, cause);
  }
}

function lastByte(path: string, size: number): number | undefined {
  const file = fs.openSync(path, 'r');
  const last = Buffer.alloc(1);
  try {
    fs.readSync(file, last, 0, 1, size - 1);
  } finally {
    fs.closeSync(file);
  }
  return last[0];
}

function setAside(path: string): void {
  let number = 1;
  while (fs.existsSync(`${path}.${number}`)) number++;
  fs.renameSync(path, `${path}.${number}`);
}

/** Removes the last byte, so that the file does not end in a line break. This works on a full disk too. */
function markUnfinished(file: number): void {
  try {
    fs.ftruncateSync(file, fs.fstatSync(file).size - 1);
  } catch {
    // A pipe or a device cannot be shortened, and is never continued.
  }
}

const unwritable = (path: string, cause: unknown): SynodError =>
  new SynodError(
    'FILE_UNWRITABLE',
    `Cannot write ${path} (${(cause as NodeJS.ErrnoException).code ?? describeError(cause)}); free some space, or choose another path.`,
    { cause },
  );
