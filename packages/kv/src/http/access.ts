import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HttpBindings } from '@hono/node-server';
import { assert, isSynodError, SynodError } from '@synod/protocol';
import { type Log, systemClock } from '@synod/runtime';
import { Reporter } from '@synod/runtime/internal/wire/node';
import { ApiTls, type KvCertificates } from './tls.ts';
import { type AccessRight, type KvUsers, UNRESTRICTED_USER, type User, UserDirectory } from './users.ts';

interface Secrets {
  readonly users?: KvUsers | undefined;
  readonly tls?: KvCertificates | undefined;
}

interface AccessOptions extends Secrets {
  readonly node: { readonly node: string };
  readonly isLoopback: boolean;
  readonly log?: Log | false;
}

/** Authenticates requests. Counts and logs refusals. */
export class ApiAccessControl {
  readonly refusals: Record<string, number> = {};
  readonly tls: ApiTls | undefined;
  readonly #reporter: Reporter;
  /** Watches and backups under way, each with whether it is still allowed. */
  readonly #streams = new Map<ServerResponse, () => boolean>();
  #users: UserDirectory | undefined;

  /** @throws SynodError `KV_USERS_INVALID` or `TLS_INVALID`. */
  constructor({ node, users, tls, isLoopback, log }: AccessOptions) {
    if (users !== undefined && !tls && !isLoopback) throw inTheClear();
    if (users === undefined && tls?.ca !== undefined) throw withoutUsers();
    this.#reporter = new Reporter(node.node, systemClock, log);
    this.#users = this.#read(users);
    this.tls = tls && new ApiTls(tls);
  }

  /** @throws SynodError `KV_UNAUTHENTICATED`. */
  userOf(request: IncomingMessage): User {
    const user = this.#find(request);
    if (isSynodError(user)) throw this.#refused(user, ` It came from ${request.socket.remoteAddress}.`);
    return user;
  }

  /** Checks the permission for a streaming response, now and after each rotation. @throws SynodError `KV_FORBIDDEN`. */
  checkStream({ incoming, outgoing }: HttpBindings, right: AccessRight, key: string): void {
    this.userOf(incoming).check(right, key);
    this.#streams.set(outgoing, () => {
      const user = this.#find(incoming);
      return !isSynodError(user) && user.may(right, key);
    });
    outgoing.once('close', () => this.#streams.delete(outgoing));
  }

  /** @throws SynodError `KV_USERS_INVALID` or `TLS_INVALID`. Nothing has changed then. */
  rotate({ users, tls }: Secrets): void {
    assert(users === undefined || this.#users, 'only a server that was created with users gets new ones');
    assert(tls === undefined || this.tls, 'only a server that was created with tls gets new certificates');
    const next = this.#read(users);
    if (tls) this.tls?.rotate(tls);
    if (!next) return;
    this.#users = next;
    for (const [response, isAllowed] of this.#streams) if (!isAllowed()) response.destroy();
  }

  #read(users: KvUsers | undefined): UserDirectory | undefined {
    return users === undefined ? undefined : new UserDirectory(users, (error) => this.#refused(error));
  }

  /** A token takes precedence over a certificate, which may be that of a proxy. */
  #find({ headers: { authorization }, socket }: IncomingMessage): User | SynodError {
    const users = this.#users;
    if (!users) return UNRESTRICTED_USER;
    if (authorization !== undefined) {
      const [, token] = /^bearer +(\S+)$/i.exec(authorization) ?? [];
      if (token === undefined) return unauthenticated('has a header Authorization without a bearer token');
      return users.withToken(token) ?? unauthenticated('has a token that no user has');
    }
    const certified = this.tls?.certifiedOn(socket);
    if (!certified) return unauthenticated('has neither a token nor a client certificate');
    if ('flaw' in certified) return unauthenticated(`has a certificate that was not accepted (${certified.flaw})`);
    return users.named(certified.name) ?? unauthenticated('has a certificate whose common name is that of no user');
  }

  #refused(error: SynodError, more = ''): SynodError {
    this.refusals[error.code] = (this.refusals[error.code] ?? 0) + 1;
    this.#reporter.refused(error.code, error.message + more);
    return error;
  }
}

const unauthenticated = (why: string) =>
  new SynodError(
    'KV_UNAUTHENTICATED',
    `The request ${why}; send "Authorization: Bearer" with the token of a user, or show a user's certificate.`,
  );

const inTheClear = () =>
  new SynodError(
    'TLS_INVALID',
    'Beyond loopback, tokens would travel in the clear; give the server a certificate, or listen on 127.0.0.1.',
  );

const withoutUsers = () =>
  new SynodError(
    'KV_USERS_INVALID',
    'There is an authority for clients, but no users, so everybody could do everything; name the users.',
  );
