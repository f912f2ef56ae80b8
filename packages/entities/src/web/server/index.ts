import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { AnyStateMachine } from 'xstate';
import { isEntityId } from '../../ids.ts';
import type { Entities } from '../../types.ts';
import { READ_HEADER } from '../wire.ts';
import { HttpRefusal, NOT_VISIBLE, PRIVATE_HEADERS, responseOfProblem } from './problems.ts';
import { entityIdOf, refuseCrossSite } from './request.ts';
import { EntityService, isDenial } from './service.ts';
import { StreamSubscriptions } from './subscriptions.ts';
import type { EntitiesHandler, EventRules, ServeOptions, TypesOf } from './types.ts';
import { createForCaller, readHttpWrite, sendForCaller } from './writes.ts';

/**
 * Returns an HTTP handler through which callers read, follow and change entities. Mount it on a route whose last segment is the id.
 * @throws SynodError `ENTITY_INVALID`.
 */
export function serveEntities<
  TMachine extends AnyStateMachine,
  TCaller,
  TView,
  const TEvents extends EventRules<TMachine> | Record<string, never> = Record<never, never>,
  TSchema extends StandardSchemaV1 = StandardSchemaV1<undefined>,
>(
  entities: Pick<Entities<TMachine>, 'get'>,
  options: ServeOptions<TMachine, TCaller, TEvents, TView, TSchema>,
): EntitiesHandler<TypesOf<TEvents, TView, TSchema>, TCaller> {
  const service = new EntityService(entities as unknown as Entities, options as unknown as ServeOptions);
  const subscriptions = new StreamSubscriptions(service);
  const handle = async (request: Request) => {
    let methods = ['POST'];
    try {
      const id = entityIdOf(request);
      if (id !== undefined) methods = ['GET', 'HEAD', 'POST', ...(options.create ? ['PUT'] : [])];
      if (!methods.includes(request.method))
        throw new HttpRefusal(405, 'ENTITY_METHOD_NOT_ALLOWED', `This path supports only ${methods.join(', ')}.`);
      const isRead = request.method === 'GET' || request.method === 'HEAD';
      if (!isRead) refuseCrossSite(request, options.origins);
      if (id === undefined) return await subscriptions.open(request);
      const headers = { ...PRIVATE_HEADERS };
      if (isRead) {
        const shown = await service.read(id, await service.authenticate(request));
        if (!shown) throw NOT_VISIBLE;
        return Response.json(shown, { headers: { ...headers, [READ_HEADER]: '1' } });
      }
      const [perform, status] = request.method === 'PUT' ? [createForCaller, 201] : [sendForCaller, 200];
      const shown = await perform(service, await readHttpWrite(service, request, id));
      subscriptions.watches.noteWrite(id);
      return shown ? Response.json(shown, { status, headers }) : new Response(null, { status: 204, headers });
    } catch (error) {
      return responseOfProblem(service.report(error), methods.join(', '));
    }
  };
  const read = async (id: string, from: unknown) => {
    const caller = isRequest(from) ? await service.findCaller(from) : await from;
    return !isDenial(caller) && isEntityId(id) ? service.read(id, caller) : undefined;
  };
  return Object.assign(handle, { read }) as EntitiesHandler<TypesOf<TEvents, TView, TSchema>, TCaller>;
}

/** Adapters replace the global `Request`, so `instanceof` could take a request for a caller. */
const isRequest = (value: unknown): value is Request => typeof (value as Request | null)?.headers?.get === 'function';
