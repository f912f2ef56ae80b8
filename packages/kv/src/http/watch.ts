import type { IncomingMessage } from 'node:http';
import { firstValueFrom, race, Subject, takeUntil, tap, timer } from 'rxjs';
import * as v from 'valibot';
import type { KvWatchState } from '../api.ts';
import type { KvFilter } from '../changes.ts';
import { checkKey } from '../limits.ts';
import type { HealthCheck } from '../observe/health.ts';
import { isPosition } from '../position.ts';
import { NO_STORE } from './answer.ts';
import { type OpenWatch, OpenWatches } from './open-watches.ts';
import { optionalParameter, withDescription } from './parameters.ts';
import { headerInvalid, serverBusyError } from './problem.ts';
import { type Route, type RouteRequest, route } from './route.ts';
import { eventStream } from './sse.ts';
import { keyFromUrl } from './target.ts';

const PATH = '/v1/watch';
const TYPE = 'text/event-stream';

/**
 * How long a response waits while other replicas are asked for old changes, in milliseconds.
 * A refusal within that time gets its own status.
 */
const SEARCH_MS = 1_000;

const POSITION = 'it must be a revision, or the position of a list or a change';

export interface WatchRouteOptions {
  readonly maxWatches: number;
  readonly heartbeatMs: number;
  /** Ends all watches. */
  readonly signal: AbortSignal;
  readonly health: Pick<HealthCheck, 'check'>;
  /** Called with internal errors. */
  readonly onError: (error: unknown) => void;
}

const after = optionalParameter(
  v.pipe(v.string(), v.check(isPosition, POSITION)),
  'A revision or position. Default: now',
);

const watching = {
  method: 'GET',
  right: 'read',
  // `checkStream` checks the keys.
  on: () => undefined,
  headers: { 'Last-Event-ID': 'The id of the last event received. It goes before "after"' },
  answerHeaders: ['synod-heartbeat-ms'],
  types: [TYPE],
} as const;

/** Changes as Server-Sent Events. */
export function watchRoutes({ maxWatches, heartbeatMs, signal, health, onError }: WatchRouteOptions): Route[] {
  const watches = new OpenWatches(health, onError);

  const watch = async (filter: KvFilter, request: RouteRequest<{ after: typeof after }, unknown>) => {
    const { node, incoming, parameters, stream } = request;
    // On reconnecting, EventSource repeats the original query, so Last-Event-ID takes precedence.
    const position = lastEventIdOf(incoming) ?? parameters.after ?? node.position(filter);
    stream.access.checkStream(stream.env, 'read', 'key' in filter ? filter.key : filter.prefix);
    if (watches.size >= maxWatches) throw serverBusyError('watches', maxWatches);
    const headers = {
      ...NO_STORE,
      'content-type': TYPE,
      'x-accel-buffering': 'no',
      'synod-heartbeat-ms': `${heartbeatMs}`,
    };
    // Nobody would read, or cancel, the stream.
    if (incoming.method === 'HEAD') return new Response(null, { headers });
    let present = () => position;
    let state = (): KvWatchState => 'current';
    let keyRevision: (() => number | undefined) | undefined;
    const end$ = new Subject<void>();
    const outcome$ = new Subject<void>();
    const open: OpenWatch = { isStalled: () => state() === 'stalled', fail: (error) => end$.error(error) };
    const changes$ = node
      .watch(filter, position, (positionOf, stateOf = state, keyRevisionOf = undefined) => {
        [present, state, keyRevision] = [positionOf, stateOf, keyRevisionOf];
      })
      .pipe(tap({ next: () => outcome$.next(), error: (error) => outcome$.error(error) }), takeUntil(end$));
    // Register the watch first, because its stream may end during setup.
    watches.add(open);
    const body = eventStream(changes$, {
      position: () => present(),
      keyRevision: () => keyRevision?.(),
      heartbeatMs,
      signal,
      onEnd: () => watches.delete(open),
    });
    // The framework does not cancel a stream whose client has left before the response.
    stream.env.outgoing.once('close', () => end$.next());
    if (state() === 'searching') await firstValueFrom(race(outcome$, timer(SEARCH_MS)), { defaultValue: undefined });
    return new Response(body, { headers });
  };

  return [
    route({
      ...watching,
      path: PATH,
      name: 'watchPrefix',
      summary: 'Watch the keys with a prefix',
      parameters: { prefix: withDescription(v.string(), 'The empty prefix watches all keys'), after },
      serve: (request) => watch({ prefix: request.parameters.prefix }, request),
    }),
    route({
      ...watching,
      path: `${PATH}/{key}`,
      name: 'watchKey',
      summary: 'Watch a key',
      parameters: { after },
      serve(request) {
        const key = keyFromUrl(request.stream.url, `${PATH}/`);
        checkKey(key);
        return watch({ key }, request);
      },
    }),
  ];
}

function lastEventIdOf({ headers }: IncomingMessage): string | undefined {
  const id = headers['last-event-id'] as string | undefined;
  if (id !== undefined && !isPosition(id)) throw headerInvalid('Last-Event-ID', POSITION);
  return id;
}
