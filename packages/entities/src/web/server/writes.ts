import { isSynodError, type SynodError } from '@synod/protocol';
import type { EventObject } from 'xstate';
import { withDefinite } from '../../errors.ts';
import type { EntitySnapshot } from '../../snapshot-types.ts';
import { packCaller } from '../../values.ts';
import type { ViewedEntity } from '../wire.ts';
import { callerKey, storedReceipt } from './keys.ts';
import { HttpRefusal, invalidField, NOT_VISIBLE } from './problems.ts';
import { checkPayload, idempotencyKeyOf, readJsonBody } from './request.ts';
import { callApp, type EntityService, isDenial } from './service.ts';

type HttpWrite = Readonly<Awaited<ReturnType<typeof readHttpWrite>>>;

/** Undefined if the write has taken effect, and its caller has no view now. */
type Written = ViewedEntity | undefined;

export async function readHttpWrite(service: EntityService, request: Request, id: string) {
  const by = await service.authenticate(request);
  await callApp('Storing the caller', () => packCaller(service.entities.name, by));
  const key = idempotencyKeyOf(request);
  const body = await readJsonBody(request, service.options.maxBodyBytes ?? 100_000);
  return { id, by, body, key: key && callerKey(by, request.method, key) };
}

export async function sendForCaller(service: EntityService, { id, by, key, body }: HttpWrite): Promise<Written> {
  const before = await service.read(id, by);
  let event: EventObject;
  try {
    if (!before) throw NOT_VISIBLE;
    event = await checkedEvent(service, body);
  } catch (error) {
    // An earlier try of this request may have removed the view, or passed an earlier schema.
    const receipt = key && (await storedReceipt(service.instance, id, key));
    if (receipt && (receipt.outcome ?? true) === true) return service.read(id, by);
    throw error;
  }
  const snapshot = await service.entities.get(id).send(event, { by, key });
  if (snapshot.outcome?.taken === false)
    throw new HttpRefusal(409, 'EVENT_NOT_TAKEN', 'The entity does not take this event from you in its current state.');
  return showWritten(service, id, by, snapshot);
}

async function checkedEvent(service: EntityService, body: unknown): Promise<EventObject> {
  if (body === undefined) throw invalidField('', 'It is empty, or other middleware has read it.');
  const { type, ...payload } = Object(body);
  const rule = service.events.get(type);
  if (!rule) throw invalidField('type', 'The server accepts no such event.');
  return { ...((await checkPayload(rule, payload, type)) as object), type };
}

export async function createForCaller(service: EntityService, { id, by, key, body }: HttpWrite): Promise<Written> {
  const { create } = service.options;
  // `create.input` may refuse a second time, for example because of a quota.
  if (key && (await storedReceipt(service.instance, id, key))) return service.read(id, by);
  const forbidden = () => new HttpRefusal(403, 'ENTITY_FORBIDDEN', 'You may not create an entity with this id.');
  const checked = await checkPayload(create?.schema ?? true, body);
  const input = await callApp('The option "create"', () => create?.input(checked, by, id));
  if (isDenial(input)) throw forbidden();
  try {
    return showWritten(service, id, by, await service.entities.get(id).create(input, { by, key }));
  } catch (error) {
    const exists = isSynodError(error) && error.definite && ['ENTITY_EXISTS', 'ENTITY_PARKED'].includes(error.code);
    throw exists && !(await service.read(id, by)) ? forbidden() : error;
  }
}

function showWritten(service: EntityService, id: string, by: unknown, snapshot: EntitySnapshot): Written {
  try {
    return service.show(id, snapshot, by);
  } catch (error) {
    throw withDefinite(error as SynodError, false);
  }
}
