import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { isSynodError } from '@synod/protocol';
import { isError } from '@synod/statechart/internal';
import type { KvNode } from '../node.ts';
import type { ApiAccessControl } from './access.ts';
import { SECURITY_HEADERS, sendHttpAnswer } from './answer.ts';
import { createKvApp } from './app.ts';
import { checkHost, checkOrigin } from './guard.ts';
import { createKeyHandler } from './keys.ts';
import { RequestLimiter } from './load.ts';
import { httpRequestInvalid, problemAnswer, problemResponse } from './problem.ts';
import type { RoutesOptions } from './routes.ts';
import { rejectDotSegments } from './target.ts';
import type { User } from './users.ts';

export interface KvListenerOptions extends RoutesOptions {
  readonly node: KvNode;
  readonly access: ApiAccessControl;
  /** Accepted host names in lower case, in addition to loopback names. */
  readonly allowedHosts: ReadonlySet<string>;
  /** Maximum number of requests that the node works on at a time. */
  readonly maxRequests: number;
}

/** Matches the target of a key request that needs no URL normalisation. */
const KEY_TARGET = /^\/v1\/kv\/[!-[\]-~]*$/;

/** Creates the HTTP API of a node: checks each request, serves keys directly, and passes the rest to Hono. */
export function createKvListener(options: KvListenerOptions): RequestListener {
  const load = new RequestLimiter(options.maxRequests);
  const answer = createKeyHandler(options.node, load);

  const refuse = (response: ServerResponse, error: unknown) => {
    if (!isSynodError(error)) options.onError(error);
    sendHttpAnswer(response, problemAnswer(error));
  };
  const serveKey = (request: IncomingMessage, response: ServerResponse, url: string, user: User) => {
    answer(request, url, user).then(
      (made) => sendHttpAnswer(response, made),
      (error) => refuse(response, error),
    );
  };
  const app = createKvApp({ ...options, load, serveKey });
  const serveOthers = getRequestListener(app.fetch, {
    overrideGlobalObjects: false,
    errorHandler: (error) => problemResponse(isRequestError(error) ? httpRequestInvalid(error.message) : error),
  });

  return (request, response) => {
    const { headers, url = '' } = request;
    try {
      load.check();
      checkHost(headers, options.allowedHosts);
      checkOrigin(headers);
      const user = options.access.userOf(request);
      rejectDotSegments(url);
      if (KEY_TARGET.test(url)) return serveKey(request, response, url, user);
    } catch (error) {
      return refuse(response, error);
    }
    response.setHeaders(SECURITY_HEADERS);
    void serveOthers(request, response);
  };
}

/** Whether the error reports a request path that cannot be parsed as a URL. */
const isRequestError = (error: unknown): error is Error => isError(error) && error.name === 'RequestError';
