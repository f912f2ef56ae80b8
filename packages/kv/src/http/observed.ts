import type { IncomingMessage, RequestListener } from 'node:http';
import { isSynodError } from '@synod/protocol';
import { METRICS_TYPE } from '@synod/replicated/internal/observe';
import type { NodeObserver } from '../observe/observer.ts';
import type { ApiAccessControl } from './access.ts';
import { type HttpAnswer, sendHttpAnswer } from './answer.ts';
import { checkHost, checkOrigin } from './guard.ts';
import { methodNotAllowed, problemAnswer } from './problem.ts';

interface ObservedOptions {
  readonly observer: NodeObserver;
  readonly access: ApiAccessControl;
  readonly allowedHosts: ReadonlySet<string>;
  readonly onError: (error: unknown) => void;
}

const ALLOW = 'GET, HEAD';

const PATHS = /^\/(?:metrics|v1\/diagnostics|v1\/health(?:\/live)?)(?=\?|$)/;

const answer = (status: number, type: string, body: string): HttpAnswer => ({
  status,
  headers: ['cache-control', 'no-store', 'content-type', type],
  body,
});

const json = (isGood: boolean, value: object) => answer(isGood ? 200 : 503, 'application/json', JSON.stringify(value));

/**
 * Serves health, metrics and diagnostics, also while the node is too busy for other requests. Counts and traces all
 * other requests.
 */
export function withObservability(listener: RequestListener, options: ObservedOptions): RequestListener {
  const { observer, access, allowedHosts, onError } = options;

  const answerTo = async (path: string, request: IncomingMessage): Promise<HttpAnswer> => {
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return problemAnswer(methodNotAllowed(ALLOW), { allow: ALLOW });
    checkOrigin(request.headers);
    // Health probes send no token and an arbitrary Host. These two routes skip both checks, so they reveal no names.
    if (path === '/v1/health/live') return json(observer.health.alive, { alive: observer.health.alive });
    if (path === '/v1/health') return observer.health.check().then((health) => json(health.ready, health));
    checkHost(request.headers, allowedHosts);
    access.userOf(request);
    if (path === '/metrics') return answer(200, METRICS_TYPE, await observer.metrics(access.refusals));
    return json(true, observer.diagnostics());
  };

  return (request, response) => {
    const path = PATHS.exec(request.url ?? '')?.[0];
    if (path === undefined) return observer.requests.serve(listener, request, response);
    answerTo(path, request).then(
      (made) => sendHttpAnswer(response, made),
      (error: unknown) => {
        if (!isSynodError(error)) onError(error);
        sendHttpAnswer(response, problemAnswer(error));
      },
    );
  };
}
