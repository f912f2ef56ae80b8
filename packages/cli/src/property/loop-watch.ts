// No timer and no signal handler runs during an endless loop.
// So a second thread interrupts the main one through Node's inspector.

import { closeSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { Worker } from 'node:worker_threads';
import { describeError } from '@synod/statechart/internal';
import { EXIT } from '@synod/terminal/output';
import { exitCommand, writeErr } from '@synod/terminal/stdout';
import { type AnyAdapter, mismatchOf, type PropertyFailure, realTime, StepTimer } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { askForPatience, interruptPipe } from '../supervise.ts';

const BEAT_MS = 250;
/** After Ctrl-C, a step that has blocked the process for this long is reported. */
const BLOCKED_MS = 1_000;
const STOP_TIMEOUT_MS = 1_000;
const HOOK = 'synod.blocked';

// The adapter's module may install fake timers.
const { setInterval, clearInterval } = globalThis;

const WATCHER = `
const { missedBeats, fd } = require('node:worker_threads').workerData;
let isInterrupted = false;
if (fd) new (require('node:net').Socket)({ fd }).on('data', () => { isInterrupted = true; });
setInterval(() => {
  if (Atomics.add(missedBeats, 0, 1) < ${BLOCKED_MS / BEAT_MS}) return;
  const session = new (require('node:inspector').Session)();
  session.connectToMainThread();
  session.post('Runtime.evaluate', { expression: 'globalThis[Symbol.for("${HOOK}")]?.(' + isInterrupted + ')' });
  session.disconnect();
}, ${BEAT_MS});`;

/**
 * Prints a blocked run synchronously, and returns the exit status.
 * A step that is not overdue was interrupted by Ctrl-C.
 */
export type LoopReporter = (failure: Omit<PropertyFailure, 'path'>, isOverdue: boolean) => number;

/**
 * Runs `work`.
 * If a step blocks the process beyond its time limit, or after Ctrl-C, reports the run and ends the process.
 */
export async function watchForLoops<T>(
  adapter: AnyAdapter,
  report: LoopReporter,
  work: (adapter: AnyAdapter) => Promise<T>,
): Promise<T> {
  // A breakpoint also blocks the process.
  if (!process.features.inspector || process.getBuiltinModule('node:inspector').url()) return work(adapter);
  // A busy computer may need several seconds for the report.
  askForPatience();
  let system: Awaited<ReturnType<AnyAdapter>> | undefined;
  let lastBeat = realTime.now();
  const missedBeats = new Int32Array(new SharedArrayBuffer(4));
  const heart = setInterval(() => {
    lastBeat = realTime.now();
    Atomics.store(missedBeats, 0, 0);
  }, BEAT_MS).unref();
  const unhook = () => Reflect.deleteProperty(globalThis, Symbol.for(HOOK));
  Reflect.set(globalThis, Symbol.for(HOOK), (isInterrupted: boolean) => {
    const timer = StepTimer.latest;
    if (!timer) return;
    const ms = realTime.now() - Math.max(lastBeat, timer.since);
    if (ms < (isInterrupted ? BLOCKED_MS : timer.limitMs)) return;
    unhook();
    const message = `The step blocked the process for ${Math.floor(ms / 1_000)} s, probably in an endless loop${interruptedPlace()}`;
    const { broken, test } = mismatchOf(timer.played, new Error(message), true);
    const failure = {
      ...broken,
      input: test.input,
      steps: test.steps,
      foundIn: test.steps.length,
      ...(timer.race && { race: timer.race() }),
    };
    reportAndExit(
      () => report(failure, ms >= timer.limitMs),
      () => system?.stop?.(),
    );
  });
  const watcher = new Worker(WATCHER, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: { missedBeats, fd: interruptPipe() },
  });
  // The runs are valid without the watcher.
  watcher.on('error', () => {}).unref();
  try {
    return await work(async () => {
      system = await adapter();
      return system;
    });
  } finally {
    unhook();
    clearInterval(heart);
    await watcher.terminate();
  }
}

/** Returns the innermost frame of the interrupted code, if it is not Node's own. */
function interruptedPlace(): string {
  const [, below = ''] = String(new Error('interrupt').stack).split(/at <anonymous>:1:\d+\n/);
  const frame = below.split('\n').find((line) => /:\d+:\d+/.test(line) && !/[ (]node:/.test(line));
  return frame ? ` ${frame.trim()}` : '';
}

function reportAndExit(report: () => number, stop: () => unknown): void {
  let status: number = EXIT.usage;
  try {
    // Output that a pipe does not take at once would wait for the event loop.
    for (const stream of [process.stdout, process.stderr]) {
      const handle = asRecord(asRecord(stream)._handle);
      if (typeof handle.setBlocking === 'function') handle.setBlocking(true);
    }
    status = report();
  } catch (error) {
    writeErr(`${describeError(error)}\n`);
  }
  // Node would end with "Waiting for the debugger to disconnect...".
  process.on('exit', () => closeSync(2));
  try {
    // Only the synchronous part runs, which is enough to end a child process.
    runInNewContext('stop()', { stop }, { timeout: STOP_TIMEOUT_MS });
  } finally {
    exitCommand(status);
  }
}
