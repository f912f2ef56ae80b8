import { USER_FIELD } from '../wire.ts';
import { type Endpoint, noteUser } from './http.ts';

/** A first try that goes out within this many milliseconds of its call has not waited. */
const AT_ONCE_MS = 100;

export type Sender = ReturnType<typeof senderOf>;

/**
 * Binds a write to the user who makes it now. A try that goes out at once has that user's credentials, and its answer
 * says who that is. Each other try names the user whom the page knew, so that the handler refuses it for the next one.
 */
export function senderOf(endpoint: Endpoint, isQueued: boolean) {
  // The writes in a queue share what the answer to its first one says. Earlier writes must not.
  const session = (isQueued && endpoint.session) || { ...endpoint.session };
  endpoint.session = session;
  let atOnceUntil = isQueued ? 0 : Date.now() + AT_ONCE_MS;
  let named: string | undefined;
  return {
    query(): string | undefined {
      session.user ??= endpoint.session?.user;
      named = Date.now() < atOnceUntil ? undefined : session.user;
      atOnceUntil = 0;
      return named && `${USER_FIELD}=${named}`;
    },
    answered({ headers }: Response): void {
      const user = headers.get(USER_FIELD);
      if (!user) return;
      if (!named) session.user = user;
      noteUser(endpoint, user);
    },
  };
}
