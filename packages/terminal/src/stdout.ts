import { Console } from 'node:console';
import { Writable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { describeError } from '@synod/statechart/internal';
import { escapeFor } from './escape.ts';
import { CapturedOutput } from './printed.ts';

/** Node's exit status for a top-level await that never settles. */
const UNSETTLED = 13;
/** `EXIT.usage`. */
const INVALID = 2;

type Done = (error?: Error | null) => void;

/** The original `process.stdout.write`, while a module's output is captured. */
let real: typeof process.stdout.write | undefined;

/** The output of the user's modules that the command has not shown yet. */
let printed = new CapturedOutput();

/** Whether the command called `process.exit`, as opposed to a user's module. */
let isLeaving = false;

/** Ends the process. */
export function exitCommand(status = process.exitCode): never {
  isLeaving = true;
  process.exit(status);
}

/** Ends the process quietly when the reader of its output has gone. */
export function endOnClosedPipe(): void {
  let isClosed = false;
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // EIO means that the terminal was closed. The accompanying SIGHUP ends the command, unless it is meant to
      // outlive the terminal.
      if (error.code === 'EIO' || isClosed) return;
      if (error.code !== 'EPIPE') {
        isClosed = true;
        writeErr(`error FILE_UNWRITABLE: Cannot write the output (${error.code}).\n`);
        exitCommand(INVALID);
      }
      // A closed pipe, as in `synod kv watch … | head`, is not an error. Emit SIGHUP so that the command can clean up.
      isClosed = true;
      if (!process.emit('SIGHUP', 'SIGHUP')) exitCommand(0);
    });
  }
}

/**
 * Writes the command's own output to stdout, bypassing the capture of modules' output.
 * At a terminal, control characters are escaped.
 */
export function writeOut(text: string | Uint8Array, done: Done = () => {}): void {
  const write: (text: string | Uint8Array, done: Done) => boolean = real ?? process.stdout.write;
  write.call(
    process.stdout,
    typeof text === 'string' && process.stdout.isTTY ? escapeFor(process.stdout, text) : text,
    done,
  );
}

/** Writes a result. A report on the user's modules is escaped in a pipe too. Stored values reach a pipe unchanged. */
export const writeResult = (text: string): void => writeOut(real ? escapeFor(process.stdout, text) : text);

/** `writeOut` as a stream. */
export const outStream = (): Writable =>
  new Writable({ decodeStrings: false, write: (chunk, _, done) => writeOut(chunk, done) });

/** Writes to standard error, with control characters escaped. */
export const writeErr = (text: string): void => void process.stderr.write(escapeFor(process.stderr, text));

function writePrinted(): void {
  writeErr(String(printed));
  printed = new CapturedOutput();
}

/** Writes what the user's modules have printed so far, so that a report can follow it. */
export async function showModuleOutput(): Promise<void> {
  // Node reports an unhandled rejection only in the next turn of the event loop.
  await setImmediate();
  writePrinted();
}

/**
 * Runs a command that loads the user's modules. Their output goes to stderr, with similar lines merged. Errors in
 * their background work do not end the command.
 */
export async function withUserModules<T>(work: () => Promise<T>): Promise<T> {
  const keep = (text: string) => printed.add(text);
  const fail = (error: unknown) => keep(`failed in the background: ${describeError(error)}`);
  const restore = redirect(keep);
  const cut = () => {
    writePrinted();
    if (isLeaving) return;
    const why = [undefined, UNSETTLED].includes(process.exitCode as number | undefined)
      ? 'waits for something that never happens'
      : 'ended the process';
    process.stderr.write(`The command did not finish: the machine's module ${why}.\n`);
    process.exitCode = INVALID;
  };
  process.on('uncaughtException', fail).on('exit', cut);
  try {
    return await work();
  } finally {
    await showModuleOutput();
    process.off('uncaughtException', fail).off('exit', cut);
    restore();
  }
}

/** Redirects the console and stdout to `keep`, until the returned function is called. */
function redirect(keep: (text: string) => void): () => void {
  const { write } = process.stdout;
  const kept = new Writable({
    decodeStrings: false,
    write(text, _, done) {
      keep(String(text));
      done();
    },
  });
  const usual = { ...console };
  Object.assign(console, new Console(kept));
  real = write;
  process.stdout.write = ((text: string | Uint8Array, encoding?: unknown, done?: Done) => {
    keep(typeof text === 'string' ? text : Buffer.from(text).toString());
    const called = typeof encoding === 'function' ? (encoding as Done) : done;
    if (called) process.nextTick(called);
    return true;
  }) as typeof write;
  return () => {
    process.stdout.write = write;
    real = undefined;
    Object.assign(console, usual);
  };
}
