import { closeSync, existsSync, fstatSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { open, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout } from 'node:timers/promises';
import { encodeRecording, type TraceRecord } from '@synod/protocol';
import type { RecordedLine } from '@synod/protocol/internal/trace';
import { isOperationEvent } from '@synod/protocol/internal/verify';

// All nodes of a run append their steps to one file, each before it has any effect. The file therefore has the steps
// in the order in which they happened, whichever node is killed, paused or cut off. It has a directory of its own.

/** The size at which the reader deletes the file, so that the nodes begin a new one. */
const MAX_BYTES = 4 * 1024 * 1024;
const POLL_MS = 100;

/**
 * Appends a record if it concerns the state of an actor, or an operation. If that fails, it deletes the log, which ends
 * the reader. `restarts`: how often the node has been started before.
 */
export function logStep(path: string, record: TraceRecord, restarts = 0): void {
  const needed = neededOf(record, restarts);
  if (!needed) return;
  try {
    // The first line break ends a line that a killed process has left unfinished.
    const line = `\n${encodeRecording(needed as TraceRecord)}\n`;
    while (!append(path, line));
  } catch {
    rmSync(dirname(path), { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Of a member's input, the reader needs only what the simulation does not have. */
function neededOf(record: TraceRecord, restarts: number): object | undefined {
  const short = { ...record, clock: {}, chart: undefined, guards: undefined };
  if (record.type === 'spawn')
    return { ...short, input: { seed: record.input?.seed, recovered: record.input?.recovered, restarts } };
  if (record.type === 'emit' && isOperationEvent(record.event)) return { ...short, event: { type: record.event.type } };
  return ['receive', 'transition', 'durable', 'crash'].includes(record.type) ? short : undefined;
}

/** Returns false if the reader has deleted the file meanwhile, and may have missed the line. */
function append(path: string, line: string): boolean {
  const file = openSync(path, 'a');
  try {
    writeFileSync(file, line);
    return fstatSync(file).nlink > 0;
  } finally {
    closeSync(file);
  }
}

/** Yields each record of the log once, until `signal` aborts. @throws Error if a node could not write the log. */
export async function* followSteps(path: string, signal: AbortSignal, maxBytes = MAX_BYTES) {
  const lastLines = new Map<string, string>();
  while (!signal.aborted)
    for await (const line of linesOf(path, signal, maxBytes)) {
      const record = parse(line);
      if (!record || lastLines.get(record.node) === line) continue;
      lastLines.set(record.node, line);
      yield record;
    }
}

/** Yields the lines of the current file, until it is deleted and read to its end. */
async function* linesOf(path: string, signal: AbortSignal, maxBytes: number): AsyncGenerator<string> {
  const file = await open(path, 'a+');
  const decoder = new StringDecoder();
  const buffer = Buffer.alloc(65_536);
  let position = 0;
  let rest = '';
  let isDeleted = false;
  try {
    while (!signal.aborted) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, position);
      if (!existsSync(dirname(path))) throw new Error('a node could not write its steps to the disk');
      position += bytesRead;
      const lines = (rest + decoder.write(buffer.subarray(0, bytesRead))).split('\n');
      rest = lines.pop() as string;
      yield* lines.filter(Boolean);
      if (isDeleted && bytesRead === 0) return;
      if (!isDeleted && position > maxBytes) {
        await unlink(path);
        isDeleted = true;
      } else if (bytesRead === 0) await setTimeout(POLL_MS);
    }
  } finally {
    await file.close();
  }
}

function parse(line: string): RecordedLine | undefined {
  try {
    return JSON.parse(line) as RecordedLine;
  } catch {
    // The node was killed while it wrote this step, so the step had no effect.
    return undefined;
  }
}
