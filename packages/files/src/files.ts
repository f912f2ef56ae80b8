import { isSynodError, SynodError } from '@synod/protocol';

export function unreadable(path: string, cause: unknown): SynodError {
  const code = codeOf(cause);
  const why = WHY_UNREADABLE[code] ?? 'Give the path of a readable file';
  return new SynodError('FILE_UNREADABLE', `Cannot read ${path} (${code}). ${why}.`, { cause });
}

const WHY_UNREADABLE: Readonly<Record<string, string>> = {
  ENOENT: 'There is no such file',
  EISDIR: 'It is a directory; give the path of a file',
  EACCES: 'Its permissions do not allow it',
};

export const unwritable = (path: string, cause: unknown): SynodError =>
  new SynodError('FILE_UNWRITABLE', `Cannot write ${path} (${codeOf(cause)}); choose another path.`, { cause });

/** Whether the error comes from a failed system call. */
export const isSystemError = (error: unknown): boolean =>
  !isSynodError(error) && typeof (error as NodeJS.ErrnoException).syscall === 'string';

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? String(error);
