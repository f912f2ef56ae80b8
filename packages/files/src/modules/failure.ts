import { normalize, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { isSynodError, SynodError } from '@synod/protocol';
import { redactValue } from '@synod/protocol/internal/secrets';
import { describeError } from '@synod/statechart/internal';
import { missingGlobalAdvice } from './dom.ts';

const MISSING = ['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND', 'ERR_PACKAGE_PATH_NOT_EXPORTED'];

/** Synod's own folder. In a checkout, it is not below `node_modules`. */
const SYNOD = resolve(fileURLToPath(import.meta.url), '../../../../..');

/** The most errors to describe for one failure. */
const MAX_CAUSES = 10;

/** The error for a module that could not be loaded, with all causes and their places in the user's files. */
export function moduleLoadError(file: string, cause: unknown): SynodError {
  if (isSynodError(cause, 'MACHINE_V6')) return new SynodError(cause.code, `${file}: ${cause.message}`, { cause });
  const { code, name } = (cause ?? {}) as { readonly code?: string; readonly name?: unknown };
  const reason = describeCauses(cause);
  // The stack of a module that Node runs from a `data:` URL shows only the files of its callers.
  const place = stackOf(cause).includes('data:text/') ? undefined : placeOf(cause)?.replace(/:\d+$/, '');
  const subject =
    place === undefined || normalize(place) === normalize(file) ? file : `${place}, which ${file} imports,`;
  if (MISSING.includes(code ?? ''))
    return new SynodError(
      'MODULE_NOT_FOUND',
      `An import of ${subject} cannot be found: ${reason}. Install the package, or correct the path. If it is an alias, add it to "paths" in tsconfig.json or jsconfig.json.`,
      { cause },
    );
  // Some built-in functions throw a SyntaxError at run time.
  if (
    (name === 'SyntaxError' && !/^\s+at (JSON\.parse|new RegExp|BigInt)/m.test(stackOf(cause))) ||
    describeError(cause).startsWith('ParseError')
  )
    return new SynodError('MODULE_INVALID', `${subject} has a syntax error: ${reason}.`, { cause });
  const remedy = missingGlobalAdvice(cause) ?? 'Correct its top-level code.';
  return new SynodError('MODULE_THREW', `${subject} throws an error while it is loaded: ${reason}. ${remedy}`, {
    cause,
  });
}

/**
 * Adds the causes, files and lines to an error that a user's function threw after its module was loaded. Any error
 * other than a `SynodError` becomes `MODULE_THREW`. Errors that did not pass through the user's code are returned
 * unchanged.
 */
export function withUserCause(error: unknown): unknown {
  const thrown = causesOf(error).find((each) => !isSynodError(each));
  const place = placeOf(thrown);
  if (place === undefined) return error;
  if (!isSynodError(error))
    return new SynodError('MODULE_THREW', `Your code throws an error: ${describeCauses(error)}.`, { cause: error });
  if (error.message.includes(place)) return error;
  const { code, message, definite, details } = error;
  return new SynodError(code, `${message} Cause: ${describeCauses(thrown)}.`, { cause: error, definite, details });
}

/** Describes an error with its causes, files and lines. Undefined if it did not pass through the user's code. */
export const describeUserCause = (error: unknown): string | undefined =>
  causesOf(error).some((each) => placeOf(each) !== undefined) ? describeCauses(error) : undefined;

/** Returns `FILE:LINE` of the user's code that threw an error or its cause. */
export const userPlaceOf = (error: unknown): string | undefined =>
  placeOf(causesOf(error).find((each) => !isSynodError(each)));

/** An error, followed by its causes and the members of an `AggregateError`. */
function causesOf(error: unknown): unknown[] {
  const all = new Set([error]);
  for (const each of all) {
    if (!(each instanceof Error) || all.size >= MAX_CAUSES) continue;
    if (each instanceof AggregateError) for (const member of each.errors) all.add(member);
    if (each.cause !== undefined) all.add(each.cause);
  }
  return [...all].slice(0, MAX_CAUSES);
}

/** Describes an error and its causes in one line, because scripts read errors by line. */
const describeCauses = (error: unknown): string =>
  causesOf(error)
    .map((each) => {
      const place = placeOf(each);
      return place === undefined ? messageOf(each) : `${messageOf(each)} (${place})`;
    })
    .join('; caused by: ');

/** The last line of a compiler's message: `file:line:column`. */
const COMPILER_PLACE = /^\s*((?:\/|[A-Za-z]:[\\/]).*:\d+):\d+$/m;

function messageOf(error: unknown): string {
  // Its members follow as causes.
  if (error instanceof AggregateError && !error.message) return error.name;
  const text = error instanceof Error || typeof error === 'string' ? describeError(error) : inspect(redactValue(error));
  const lines = redactValue(text).replace('ParseError: ', '').replace(COMPILER_PLACE, '').split('\n');
  return (
    lines
      .map((line) => line.trim())
      .filter(Boolean)
      .join(' ') || String(error)
  );
}

const stackOf = (error: unknown): string => (error instanceof Error ? String(error.stack) : '');

/** The file and line of an error in user code. Compilers name it in the message, and running code in the stack. */
function placeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const [, compiled] = COMPILER_PLACE.exec(error.message) ?? [];
  if (compiled !== undefined) return compiled;
  const frame = framesOf(error).find(({ path }) => !isLibrary(path));
  return frame && `${frame.path}:${frame.row}`;
}

/** Returns the file whose code has an error, which may be that of a package. */
export function originOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return COMPILER_PLACE.exec(error.message)?.[1]?.replace(/:\d+$/, '') ?? framesOf(error)[0]?.path;
}

export const framesOf = (error: Error): readonly { path: string; row: string | undefined }[] =>
  stackOf(error)
    .split('\n')
    .flatMap((line) => {
      const [, found, row] =
        /(?:^|\(|at (?:async )?)((?:file:\/\/\/|\/|[A-Za-z]:[\\/]).*?):(\d+)(?::\d+)?\)?$/.exec(line) ?? [];
      return found === undefined ? [] : { path: found.startsWith('file:') ? fileURLToPath(found) : found, row };
    });

/** Whether a file belongs to an installed package or to Synod. */
export const isLibrary = (path: string): boolean =>
  /[\\/](node_modules|\.package)[\\/]/.test(path) ||
  (normalize(path).startsWith(SYNOD) &&
    /^[\\/](packages[\\/])?[\w-]+[\\/](dist|src)[\\/]/.test(path.slice(SYNOD.length)));
