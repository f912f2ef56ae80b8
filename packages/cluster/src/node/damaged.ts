import { SynodError } from '@synod/protocol';

/** `STORAGE_CORRUPT` with what to do: unlike other apps, this one can get its data from the other nodes. */
export function damaged(cause: SynodError, todo: string): SynodError {
  const { file, reason } = cause.details;
  return new SynodError(cause.code, `${file} is damaged (${reason}). It was not changed. ${todo}`, { cause });
}
