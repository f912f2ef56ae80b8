import { isSynodError } from '@synod/protocol';
import { catchError, EMPTY, type Observable, throwError } from 'rxjs';

/** Completes a stream when its entities close. An error would end the process if the subscriber has no handler. */
export const untilClosed = <T>(stream: Observable<T>): Observable<T> =>
  stream.pipe(catchError((error) => (isSynodError(error, 'SYSTEM_STOPPED') ? EMPTY : throwError(() => error))));
