import { processWide } from '@synod/statechart/internal';
import { entityInvalidError } from '../../shared/errors.ts';
import { readDeltas } from './delta-encoder.ts';
import { HttpRefusal, invalidField, publicProblemOf, responseOfProblem } from './problems.ts';
import { entityIdOf, isRequest } from './request.ts';
import { streamTargetsOf } from './stream-targets.ts';
import { readStreamBody, responseOfStream } from './subscriptions.ts';
import type { StreamOptions } from './types.ts';

/** Opens a stream with all the checks of one handler. Its messages name their `kind`. */
export type OpenStream = (request: Request, context: unknown, options: StreamOptions) => Promise<ReadableStream>;

/** The keys are the results of `serveEntities`. */
export const streamOpeners = processWide('entityStreamOpeners', () => new WeakMap<object, OpenStream>());

type Handler = (request: Request, ...context: never[]) => Promise<Response>;

/** The second argument that satisfies all handlers, if any needs one. */
type ContextOf<THandler> = [THandler] extends [(request: Request, context: infer TContext) => unknown]
  ? unknown extends TContext
    ? []
    : [context: TContext]
  : never;

/** Passes on the chunks of all streams, which hold whole messages. It ends with the first of them. */
function joinStreams(streams: readonly ReadableStream[]): ReadableStream {
  const { readable, writable } = new TransformStream();
  const writer = writable.getWriter();
  const readers = streams.map((stream) => stream.getReader());
  const copy = async (reader: ReadableStreamDefaultReader) => {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) await writer.write(chunk.value);
  };
  const end = () => Promise.allSettled([writer.close(), ...readers.map((reader) => reader.cancel())]);
  void Promise.race([writer.closed, ...readers.map(copy)]).then(end, end);
  return readable;
}

/**
 * Joins the handlers of several kinds, so that a page follows all their entities over one connection.
 * Mount the result on a route whose last two segments are a key of `handlers` and an id.
 * @throws SynodError `ENTITY_INVALID`.
 */
export function serveKinds<THandlers extends Readonly<Record<string, Handler>>>(
  handlers: THandlers,
): (request: Request, ...context: ContextOf<THandlers[keyof THandlers]>) => Promise<Response> {
  const kinds = new Map(Object.entries(handlers ?? {}));
  for (const [kind, handler] of kinds)
    if (!/^\w[\w-]*$/.test(kind) || !streamOpeners.has(handler))
      throw entityInvalidError(
        `kind ${JSON.stringify(kind)} of serveKinds`,
        'give each result of serveEntities under a name of letters, digits, "-" or "_"',
      );
  const openStreams = async (request: Request, context: unknown, own: string) => {
    const body = await readStreamBody(request);
    const wanted = Object.entries(body.kinds ?? { [own]: body.ids }).map(([kind, ids]) => {
      const open = streamOpeners.get(kinds.get(kind) ?? {});
      if (!open) throw invalidField('kinds', 'The server has no such kind.');
      return {
        open,
        options: { kind, ...streamTargetsOf(ids, body.lists), deltas: readDeltas(body.deltas) },
      };
    });
    if (wanted.length === 0) throw invalidField('kinds', 'Name at least one kind.');
    const results = await Promise.allSettled(wanted.map(({ open, options }) => open(request, context, options)));
    const streams = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const refusal = results.find((result) => result.status === 'rejected');
    if (!refusal) return responseOfStream(streams.length > 1 ? joinStreams(streams) : (streams[0] as ReadableStream));
    await Promise.all(streams.map((stream) => stream.cancel()));
    throw refusal.reason;
  };
  return async (request, ...context) => {
    if (!isRequest(request))
      throw entityInvalidError('argument of the handler', 'pass a standard Request, such as c.req.raw in Hono');
    try {
      const kind = new URL(request.url).pathname.split('/').at(-2) ?? '';
      const handler = kinds.get(kind);
      if (!handler) throw new HttpRefusal(404, 'ENTITY_NOT_FOUND', 'The server has no such kind of entities.');
      if (request.method !== 'POST' || entityIdOf(request) !== undefined)
        return await handler(request, ...(context as unknown as never[]));
      return await openStreams(request, (context as unknown[])[0], kind);
    } catch (error) {
      return responseOfProblem(publicProblemOf(error), 'POST');
    }
  };
}
