import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/** Generates an unguessable token. */
export const randomToken = (): string => randomBytes(24).toString('base64url');
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
/** Compares two texts in constant time. */
export const equal = (a: string, b: string): boolean => timingSafeEqual(digest(a), digest(b));

/** Maximum number of sessions, and of unused tokens. The oldest are evicted. */
const MAX_SECRETS = 64;

/** The permissions of a token or session. */
export interface Permission {
  /** Whether the holder may act on the nodes as well as watch them. */
  readonly faults: boolean;
}

interface Secret extends Permission {
  readonly text: string;
}

/** A browser session, created by redeeming a token. */
export interface Session extends Permission {
  /** The `Host` header that the browser used. */
  readonly host: string;
}

/** Fixed tokens. Omitted ones are generated at random. */
export interface AccessTokens {
  readonly publisherToken?: string | undefined;
  readonly appToken?: string | undefined;
  readonly receiverToken?: string | undefined;
}

/** Controls who may watch, act and publish. Secrets are random, compared in constant time, and never traced. */
export class AccessControl {
  /** The token that publishers send as `Authorization: Bearer …`. */
  readonly publisherToken: string;
  /** The token that apps put in their URL, since not all of them can send headers. */
  readonly appToken: string;
  /** The token that `@xstate/inspect` receivers put in their URL. */
  readonly receiverToken: string;
  #tokens: Secret[] = [];
  #sessions: (Secret & Session)[] = [];

  constructor({
    publisherToken = randomToken(),
    appToken = randomToken(),
    receiverToken = randomToken(),
  }: AccessTokens = {}) {
    this.publisherToken = publisherToken;
    this.appToken = appToken;
    this.receiverToken = receiverToken;
  }

  /** Creates a single-use token for `redeem`. */
  newToken({ faults }: Permission): string {
    const token = { text: randomToken(), faults };
    this.#tokens = [...this.#tokens, token].slice(-MAX_SECRETS);
    return token.text;
  }

  /** Exchanges a token for a session that is bound to `host`. Undefined if the token is unknown or used. */
  redeem(token: string, host: string): string | undefined {
    const [redeemed] = this.#tokens.splice(this.#at(token), 1);
    if (!redeemed) return undefined;
    const session = { text: randomToken(), faults: redeemed.faults, host };
    this.#sessions = [...this.#sessions, session].slice(-MAX_SECRETS);
    return session.text;
  }

  /** Whether the request has an unused token, or a session bound to its `Host` header. Other websites have neither. */
  knowsHost(request: IncomingMessage): boolean {
    const token = parseRequestUrl(request).searchParams.get('token');
    if (token !== null && this.#at(token) < this.#tokens.length) return true;
    return this.session(request)?.host === hostOf(request);
  }

  /** Whether an unused token would upgrade a read-only session. */
  isMore(token: string, { faults }: Permission): boolean {
    return !faults && this.#tokens[this.#at(token)]?.faults === true;
  }

  /** The session of a request; undefined when it has none. */
  session(request: IncomingMessage): Session | undefined {
    const session = cookie(request, cookieName(request));
    return session === undefined ? undefined : this.#sessions.find(({ text }) => equal(text, session));
  }

  /** A token's index; the list's length if it is unknown. */
  #at(token: string): number {
    const index = this.#tokens.findIndex(({ text }) => equal(text, token));
    return index < 0 ? this.#tokens.length : index;
  }

  isApp(token: string | null): boolean {
    return token !== null && equal(token, this.appToken);
  }

  isReceiver(token: string | null): boolean {
    return token !== null && equal(token, this.receiverToken);
  }

  isPublisher(authorization: string | undefined): boolean {
    return authorization !== undefined && equal(authorization, `Bearer ${this.publisherToken}`);
  }
}

/** The value of a cookie of a request. */
export function cookie(request: IncomingMessage, name: string): string | undefined {
  const pairs = (request.headers.cookie ?? '').split(';').map((pair) => pair.trim().split('='));
  return pairs.find(([key]) => key === name)?.[1];
}

/** Parses a request's target, always as a path. `new URL` would throw on a bare `//`. */
export const parseRequestUrl = ({ url = '' }: IncomingMessage): URL =>
  new URL(`http://inspector/${url.replace(/^\/+/, '')}`);

/** The request's `Host` header. Behind a tunnel or port mapping, it differs from the server's own name and port. */
export const hostOf = ({ headers }: IncomingMessage): string =>
  String(headers.host ?? headers[':authority'] ?? '').toLowerCase();

/** The session cookie's name. It includes the port, because cookies are shared between ports. */
export const cookieName = (request: IncomingMessage): string =>
  `synod-inspector-${/:(\d+)$/.exec(hostOf(request))?.[1] ?? 'web'}`;

/** The host names that are always accepted. Any other may come from DNS rebinding. */
const LOOPBACK = new Set(['127.0.0.1', 'localhost', '[::1]']);

/** Whether the request uses one of this server's own host names, on any port. Guards against DNS rebinding. */
export function hasOwnHostName(request: IncomingMessage, host: string): boolean {
  const name = hostOf(request).replace(/:\d+$/, '');
  return LOOPBACK.has(name) || [host, `[${host}]`].some((own) => own.toLowerCase() === name);
}

/** Whether the request comes from this server's own page; a tunnel may have added TLS. */
export const isOurOrigin = (request: IncomingMessage): boolean =>
  [`http://${hostOf(request)}`, `https://${hostOf(request)}`].includes(request.headers.origin?.toLowerCase() ?? '');
