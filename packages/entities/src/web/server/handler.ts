import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { AnyStateMachine } from 'xstate';
import type { Entities } from '../../api/types.ts';
import type { EntityFields } from '../../contract/store.ts';
import { isEntityId } from '../../values/ids.ts';
import { MAY_REPEAT_HEADER, READ_HEADER, USER_FIELD, type ViewedEntity } from '../wire.ts';
import { readDeltas } from './delta-encoder.ts';
import { callerIdentity, userTagOf } from './keys.ts';
import { streamOpeners } from './kinds.ts';
import { readPage } from './lists.ts';
import { entityTagOf, Preconditions } from './preconditions.ts';
import {
  afterUnknownTries,
  HttpRefusal,
  NOT_VISIBLE,
  PRIVATE_HEADERS,
  repetitionHeaders,
  responseOfProblem,
} from './problems.ts';
import { entityIdOf, isRequest, refuseCrossSite } from './request.ts';
import { EntityService, isSignedIn } from './service.ts';
import { streamTargetsOf } from './stream-targets.ts';
import { readStreamBody, responseOfStream, StreamSubscriptions } from './subscriptions.ts';
import type { EntitiesHandler, Incoming, ProgressTypes, ServeOptions, StreamOptions, TypesOf } from './types.ts';
import { createForCaller, readHttpWrite, refuseOtherUser, sendForCaller } from './writes.ts';

const READ_HEADERS = { ...PRIVATE_HEADERS, [READ_HEADER]: '1' };

/** A page of another origin can read only the headers that are exposed. */
const userHeaders = (caller: unknown) => ({
  [USER_FIELD]: userTagOf(caller),
  'access-control-expose-headers': USER_FIELD,
});

const headersOf = (shown: ViewedEntity, others: object) => ({ ...others, etag: entityTagOf(shown.revision) });

async function readStreamOptions(request: Request): Promise<StreamOptions> {
  const { ids, lists, deltas } = await readStreamBody(request);
  return { ...streamTargetsOf(ids, lists), deltas: readDeltas(deltas) };
}

async function answerRead(service: EntityService, incoming: Incoming, id: string | undefined): Promise<Response> {
  const { request } = incoming;
  const caller = await service.authenticate(incoming);
  const conditions = new Preconditions(request);
  if (id === undefined) {
    conditions.checkUntagged();
    const page = await readPage(service, new URL(request.url).searchParams, caller);
    return Response.json(page, { headers: { ...READ_HEADERS } });
  }
  const shown = await service.read(id, caller);
  if (!shown) throw NOT_VISIBLE;
  const headers = headersOf(shown, READ_HEADERS);
  if (await conditions.excludes(service.instance, id, shown.revision))
    return new Response(null, { status: 304, headers });
  return Response.json(shown, { headers });
}

/**
 * Returns an HTTP handler through which callers read, follow and change entities.
 * Mount it on a route whose last segment is the id.
 * @throws SynodError `ENTITY_INVALID`.
 */
export function serveEntities<
  TMachine extends AnyStateMachine,
  TCaller,
  TView,
  const TEvents extends Readonly<Record<string, StandardSchemaV1 | true | undefined>> = Record<never, never>,
  TSchema extends StandardSchemaV1 = StandardSchemaV1<undefined>,
  TContext extends [context?: unknown] = [],
  TList extends string = never,
  TFields = EntityFields,
  TProgress = Record<never, never>,
  TSchemas = unknown,
  TRows = unknown,
>(
  entities: Pick<Entities<TMachine, TFields>, 'get'> & Partial<Pick<Entities<TMachine, TFields>, 'list'>>,
  options: ServeOptions<
    TMachine,
    TCaller,
    TEvents,
    TView,
    TSchema,
    TContext,
    TList,
    TFields,
    TProgress,
    TSchemas,
    TRows
  >,
): EntitiesHandler<
  TypesOf<TEvents, TView, TSchema, TList, TSchemas, TRows> & ProgressTypes<TProgress>,
  TCaller,
  TContext
> {
  const service = new EntityService(entities as unknown as Entities, options as unknown as ServeOptions);
  const subscriptions = new StreamSubscriptions(service);
  const openStream = async (incoming: Incoming, readOptions: () => Promise<StreamOptions>) => {
    refuseCrossSite(incoming.request, options.origins);
    new Preconditions(incoming.request).checkUntagged();
    return subscriptions.open(incoming, readOptions);
  };
  const handle = async (request: Request, context?: unknown) => {
    const incoming = { request, context };
    let methods = ['POST', ...(options.lists ? ['GET', 'HEAD'] : [])];
    let mayBeRepeated = false;
    let ofUser = {};
    try {
      const id = entityIdOf(request);
      if (id !== undefined) methods = ['GET', 'HEAD', 'POST', ...(options.create ? ['PUT'] : [])];
      if (!methods.includes(request.method))
        throw new HttpRefusal(405, 'ENTITY_METHOD_NOT_ALLOWED', `This path supports only ${methods.join(', ')}.`);
      if (request.method === 'GET' || request.method === 'HEAD') return await answerRead(service, incoming, id);
      if (id === undefined) return responseOfStream(await openStream(incoming, () => readStreamOptions(request)));
      refuseCrossSite(request, options.origins);
      mayBeRepeated = request.headers.has(MAY_REPEAT_HEADER);
      const [perform, status] = request.method === 'PUT' ? [createForCaller, 201] : [sendForCaller, 200];
      const write = await readHttpWrite(service, incoming, id);
      ofUser = userHeaders(write.by);
      await refuseOtherUser(service, write);
      const { shown, isRepeated } = await perform(service, write);
      subscriptions.watches.noteWrite(id);
      subscriptions.lists.noteWrite(callerIdentity(write.by), id);
      const headers = { ...PRIVATE_HEADERS, ...ofUser, ...repetitionHeaders(isRepeated) };
      if (shown) return Response.json(shown, { status, headers: headersOf(shown, headers) });
      return new Response(null, { status: 204, headers });
    } catch (error) {
      const problem = service.report(error);
      const headers = { ...ofUser, ...repetitionHeaders(error instanceof HttpRefusal && error.isRepeated) };
      return responseOfProblem(mayBeRepeated ? afterUnknownTries(problem) : problem, methods.join(', '), headers);
    }
  };
  const read = async (id: string, from: unknown, context?: unknown) => {
    const caller = isRequest(from) ? await service.findCaller({ request: from, context }) : await from;
    return isSignedIn(caller) && isEntityId(id) ? service.read(id, caller) : undefined;
  };
  streamOpeners.set(handle, (request, context, wanted) =>
    openStream({ request, context }, async () => wanted).catch((error: unknown) => {
      const { status, code, detail, details, definite } = service.report(error);
      throw definite ? new HttpRefusal(status, code, detail, details) : error;
    }),
  );
  return Object.assign(handle, { read }) as never;
}
