import { fileURLToPath } from 'node:url';
import { describeError, SynodError } from '@synod/protocol';

const MISSING = ['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND', 'ERR_PACKAGE_PATH_NOT_EXPORTED'];

/** Why a module could not be loaded: what is wrong, and where in the person's own files. */
export function failureOf(file: string, cause: unknown): SynodError {
  const { code, name } = (cause ?? {}) as { readonly code?: string; readonly name?: unknown };
  const said = (describeError(cause).split('\n')[0] ?? '').replace('ParseError: ', '').trim();
  const place = placeOf(cause);
  const at = place === undefined ? '' : ` (${place})`;
  if (MISSING.includes(code ?? ''))
    return new SynodError(
      'MODULE_NOT_FOUND',
      `An import of ${file} cannot be found: ${said}${at}. Install the package, or correct the path.`,
      { cause },
    );
  if (name === 'SyntaxError' || describeError(cause).startsWith('ParseError'))
    return new SynodError('MODULE_INVALID', `${file} has a syntax error: ${said}${at}.`, { cause });
  const [, missing] = /^(\S+) is not defined$/.exec(said) ?? [];
  const remedy =
    missing === undefined
      ? 'Correct its top-level code.'
      : `If browsers have ${missing}, define it in a module of its own, as in globalThis.${missing} = …, and name that with --setup.`;
  return new SynodError('MODULE_THREW', `${file} throws an error while it is loaded: ${said}${at}. ${remedy}`, {
    cause,
  });
}

/** The file and line of an error, outside of packages. Compilers name it in the message, and running code in the stack. */
function placeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const [, compiled] = /^\s*(\S.*:\d+):\d+$/m.exec(error.message) ?? [];
  if (compiled !== undefined) return compiled;
  for (const line of (error.stack ?? '').split('\n')) {
    const [, path, row] =
      /(?:^|\(|at (?:async )?)((?:file:\/\/|\/|[A-Za-z]:\\)[^()]*?):(\d+)(?::\d+)?\)?$/.exec(line) ?? [];
    if (path === undefined || /[\\/]node_modules[\\/]/.test(path)) continue;
    return `${path.startsWith('file:') ? fileURLToPath(path) : path}:${row}`;
  }
  return undefined;
}
