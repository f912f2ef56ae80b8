import type { SourcePosition } from '@synod/protocol/internal/trace';

/** A stack frame of V8 (`at name (file:1:2)`), or of Firefox and Safari (`name@file:1:2`). */
const FRAME = /^(?:\s+at (?:async )?(?:(.*?) \()?|([^@\s]*)@)(.+):(\d+):(\d+)\)?$/;
/** Marks a name that V8 has made up from the code around a function, as for a handler in a Vue template. */
const COMPUTED = '<computed>';
const LIBRARY = /[\\/]node_modules[\\/]|^node:/;

/** Returns the first position of a stack that is not in a library. */
export function firstAppPosition(stack: string): SourcePosition | undefined {
  for (const frame of stack.split('\n')) {
    const [, v8Name, name = v8Name, url, line, column] = FRAME.exec(frame) ?? [];
    if (url === undefined || LIBRARY.test(url)) continue;
    const file = url.startsWith('file://') ? decodeURIComponent(url.replace(/^file:\/\/(\/(?=\w:))?/, '')) : url;
    return { file, line: Number(line), column: Number(column), ...(name && !name.includes(COMPUTED) && { name }) };
  }
  return undefined;
}

const MAX_CALLERS = 1_000;
/** The positions in the stacks that were parsed. */
const callers = new Map<string, SourcePosition | undefined>();
/** Receives each stack. Adding `stack` to a new object is slower. */
const holder: { stack?: unknown } = {};

/** Returns the position in the app from which a running function was called, at most `frames` calls away. */
export function callerOf(callee: (...args: never[]) => unknown, frames: number): SourcePosition | undefined {
  const limit = Error.stackTraceLimit;
  // Each frame costs several microseconds. `Reflect.set` does not throw if `Error` is frozen.
  Reflect.set(Error, 'stackTraceLimit', frames);
  try {
    Error.captureStackTrace?.(holder, callee);
    return positionIn(String(holder.stack));
  } catch {
    // An app's `Error.prepareStackTrace` must not fail the guard that is running.
    return undefined;
  } finally {
    Reflect.set(Error, 'stackTraceLimit', limit);
  }
}

function positionIn(stack: string): SourcePosition | undefined {
  const known = callers.get(stack);
  if (known || callers.has(stack)) return known;
  if (callers.size > MAX_CALLERS) callers.clear();
  callers.set(stack, firstAppPosition(stack));
  return callers.get(stack);
}
