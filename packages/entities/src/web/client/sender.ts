import { UNKNOWN_USER, USER_FIELD } from '../wire.ts';
import { type Endpoint, noteUser } from './http.ts';

/** A first try that goes out within this many milliseconds of its call has not waited. */
const AT_ONCE_MS = 100;

/** The same for a client that knows no user, whose write would otherwise fail while `headers` renews a token. */
const FIRST_TRY_MS = 2_000;

export type Sender = ReturnType<typeof senderOf>;

/**
 * Binds a write to the user who makes it now. A try that goes out at once has that user's credentials, and its answer
 * says who that is. Each other try names the user whom the page knew, so that the handler refuses it for the next one.
 * If the page knew none, only the same `authorization` as in the first try shows that the user has stayed.
 */
export function senderOf(endpoint: Endpoint, isQueued: boolean) {
  // The writes in a queue share what the answer to its first one says. Earlier writes must not.
  const session = (isQueued && endpoint.session) || { ...endpoint.session };
  endpoint.session = session;
  let calledAt = Date.now();
  let named: string | undefined;
  let firstAuthorization: string | null = null;
  return {
    query(headers: Headers): string | undefined {
      const waitedMs = Date.now() - calledAt;
      const authorization = headers.get('authorization');
      calledAt = -Infinity;
      if (waitedMs < FIRST_TRY_MS) firstAuthorization = authorization;
      const hasStayed = session.user
        ? !isQueued && waitedMs < AT_ONCE_MS
        : waitedMs < FIRST_TRY_MS || (authorization !== null && authorization === firstAuthorization);
      named = hasStayed ? undefined : (session.user ?? UNKNOWN_USER);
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
