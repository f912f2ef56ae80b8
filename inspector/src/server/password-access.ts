import { createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { AccessControl, cookie, cookieName, equal, hostOf, type Session } from './access.ts';

const COOKIE_MS = 12 * 3_600_000;

/** Access by a password. It keeps no sessions, so all processes with the same password admit the same browsers. */
export class PasswordAccess extends AccessControl {
  readonly #password: string;

  constructor(password: string) {
    super();
    this.#password = password;
  }

  override session(request: IncomingMessage): Session | undefined {
    const isKnown = this.hasPassword(request) || this.#hasCookie(request);
    return isKnown ? { faults: true, host: hostOf(request) } : undefined;
  }

  /** Whether the request has the password in Basic authentication (RFC 7617), with any user name. */
  hasPassword({ headers }: IncomingMessage): boolean {
    const [, encoded = ''] = /^Basic +(\S+)$/i.exec(headers.authorization ?? '') ?? [];
    const pair = Buffer.from(encoded, 'base64').toString();
    return equal(pair.slice(pair.indexOf(':') + 1), this.#password);
  }

  /** A `Set-Cookie` header that admits the page's WebSocket, with which not all browsers send the password. */
  newCookie(request: IncomingMessage, path: string): string {
    const isTls = 'encrypted' in request.socket || /^https\b/.test(String(request.headers['x-forwarded-proto']));
    const attributes = `HttpOnly; SameSite=Strict; Path=${path}${isTls ? '; Secure' : ''}`;
    return `${cookieName(request)}=${this.#signed(Date.now() + COOKIE_MS)}; ${attributes}`;
  }

  #hasCookie(request: IncomingMessage): boolean {
    const value = cookie(request, cookieName(request)) ?? '';
    const expiresAt = Number.parseInt(value, 10);
    return expiresAt > Date.now() && equal(value, this.#signed(expiresAt));
  }

  #signed(expiresAt: number): string {
    const signature = createHmac('sha256', this.#password).update(`synod-inspector ${expiresAt}`);
    return `${expiresAt}.${signature.digest('base64url')}`;
  }
}
