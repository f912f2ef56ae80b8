import { isSynodError, SynodError } from '@synod/protocol';
import type { EventObject } from 'xstate';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import { SERVED } from '../../client/handle.ts';
import { isUnmigrated } from '../../client/snapshot-copy.ts';
import { purposeOf } from '../../owner/step/receipts.ts';
import { reusedKeyError, warnOfOtherPurpose } from '../../owner/step/used-keys.ts';
import { isOtherUse, requestFingerprintOf } from '../../requests/fingerprints.ts';
import { entityLabel, withDefinite } from '../../shared/errors.ts';
import { packCaller } from '../../values/values.ts';
import { KEY_PREFIX, UNKNOWN_USER, USER_FIELD, type ViewedEntity } from '../wire.ts';
import { callerKey, storedReceipt, userTagOf } from './keys.ts';
import { Preconditions } from './preconditions.ts';
import { HttpRefusal, invalidField, NOT_VISIBLE } from './problems.ts';
import { withRunning } from './progress-rules.ts';
import { EVENT_CODES, type RefusedEvent, reasonFor } from './reasons.ts';
import { checkPayload, idempotencyKeysOf, readJsonBody } from './request.ts';
import { appError, callApp, type EntityService, isDenial } from './service.ts';
import type { Incoming } from './types.ts';

type HttpWrite = Readonly<Awaited<ReturnType<typeof readHttpWrite>>>;

interface Written {
  /** Undefined if the write has taken effect, and its caller has no view now. */
  readonly shown: ViewedEntity | undefined;
  readonly isRepeated: boolean;
}

const NOT_TAKEN = 'The entity does not take this event from you in its current state.';

export async function readHttpWrite(service: EntityService, incoming: Incoming, id: string) {
  const { request } = incoming;
  const by = await service.authenticate(incoming);
  await callApp('Storing the caller', () => packCaller(service.entities.name, by));
  const spellings = idempotencyKeysOf(request);
  const [key, alias] = spellings.map((each) => callerKey(by, request.method, each as string));
  // The client tells its user of a refusal, after which a delayed try of the same write must not be taken.
  const isOwnKey = spellings.some((each) => each?.startsWith(`"${KEY_PREFIX}`));
  const conditions = new Preconditions(request);
  const body = await readJsonBody(request, service.options.maxBodyBytes ?? 100_000);
  const madeBy = new URL(request.url).searchParams.get(USER_FIELD);
  const method = request.method === 'PUT' ? 'create' : 'send';
  const fingerprint = key === undefined ? undefined : requestFingerprintOf(method, body, service.instance.version);
  return { id, by, madeBy, body, conditions, key, alias, isOwnKey, fingerprint };
}

/** The receipt of an earlier try of a write. @throws SynodError `KEY_REUSED` if that had another body. */
async function earlierReceipt({ instance }: EntityService, { id, key, alias, fingerprint }: HttpWrite) {
  const find = async (each: string | undefined) => (each === undefined ? undefined : storedReceipt(instance, id, each));
  const receipt = (await find(key)) ?? (await find(alias));
  if (receipt && isOtherUse(receipt.fingerprint, fingerprint, instance))
    throw reusedKeyError(entityLabel(instance.name, id), receipt);
  return receipt;
}

/** @throws if the page has made the write for another user than its caller. */
export async function refuseOtherUser(service: EntityService, write: HttpWrite): Promise<void> {
  // Keys belong to their user, so a receipt shows that the first try was this caller's.
  if (write.madeBy === null || write.madeBy === userTagOf(write.by) || (await earlierReceipt(service, write))) return;
  const why = write.madeBy === UNKNOWN_USER ? 'may have changed while it waited; make it again' : 'has changed';
  throw new HttpRefusal(409, 'ENTITY_WRITE_CANCELLED', `The write was cancelled, because the user ${why}.`);
}

export async function sendForCaller(service: EntityService, write: HttpWrite): Promise<Written> {
  const { id, by, key, alias, isOwnKey, fingerprint, body, conditions } = write;
  const before = await service.read(id, by);
  let event: EventObject | undefined;
  try {
    if (!before) throw NOT_VISIBLE;
    event = await checkedEvent(service, body);
    // The first try of a request has changed the revision that its repetition requires.
    if (conditions.isPresent && !(await earlierReceipt(service, write)))
      await conditions.check(service.instance, id, before.revision);
  } catch (error) {
    // An earlier try of this request may have removed the view, or passed an earlier schema.
    const receipt = await earlierReceipt(service, write);
    if (!receipt || (receipt.outcome ?? true) !== true)
      throw event ? await withReason(service, write, event, error) : error;
    // The log gets no text of a caller.
    const type = service.events.has(Object(body).type) ? Object(body).type : '(an unlisted event)';
    warnOfOtherPurpose(service.instance, entityLabel(service.entities.name, id), receipt, purposeOf('send', type));
    return { shown: await service.read(id, by), isRepeated: true };
  }
  // The entity may change between the read and the step, so its owner compares the revision again.
  const revision = conditions.namesRevisions ? before.revision : undefined;
  const isParsed = service.instance.schemas?.has(service.events.get(event.type), event.type);
  const options = { by, key, [SERVED]: { alias, isOwnKey, fingerprint, revision, isParsed } };
  let snapshot: EntitySnapshot;
  try {
    snapshot = await service.entities.get(id).send(event, options);
  } catch (error) {
    throw await withReason(service, write, event, error);
  }
  if (snapshot.outcome?.taken !== false) return showWritten(service, write, snapshot);
  const text = refusalText(service, id, { code: 'EVENT_NOT_TAKEN', snapshot, caller: by, event });
  const refusal = new HttpRefusal(409, 'EVENT_NOT_TAKEN', text ?? NOT_TAKEN);
  refusal.isRepeated = snapshot.outcome.repeated === true;
  throw refusal;
}

/** Gives an error the app's text, if it is the refusal of an event. */
async function withReason(service: EntityService, { id, by }: HttpWrite, event: EventObject, error: unknown) {
  if (!service.options.reasons || !isSynodError(error) || !error.definite || !EVENT_CODES.includes(error.code))
    return error;
  const entity = service.entities.get(id);
  // The refusal is definite, so a failed read must not replace it.
  const snapshot = await entity.getSnapshot().catch(() => undefined);
  const text = snapshot && refusalText(service, id, { code: error.code, snapshot, caller: by, event });
  return text ? new HttpRefusal(service.report(error).status, error.code, text) : error;
}

/** A failure of the app's function must not hide the refusal. */
function refusalText(service: EntityService, id: string, refused: RefusedEvent): string | undefined {
  const { reasons } = service.options;
  try {
    // The caller may have lost its view just before the event.
    if (!reasons || refused.snapshot.isTooNew || isUnmigrated(refused.snapshot)) return undefined;
    if (!service.show(id, refused.snapshot, refused.caller)) return undefined;
    return reasonFor(service.instance.machine, reasons, refused);
  } catch (error) {
    service.report(appError('The option "reasons"', error));
    return undefined;
  }
}

async function checkedEvent(service: EntityService, body: unknown): Promise<EventObject> {
  if (body === undefined) throw invalidField('', 'It is empty, or other middleware has read it.');
  if (Array.isArray(body))
    throw invalidField('', 'It must be one event. Reload a page that was open during an upgrade.');
  const { type, ...payload } = Object(body);
  const rule = service.events.get(type);
  if (!rule) throw invalidField('type', 'The server accepts no such event.');
  return { ...((await checkPayload(rule, payload, type)) as object), type };
}

export async function createForCaller(service: EntityService, write: HttpWrite): Promise<Written> {
  const { id, by, key, alias, fingerprint, body, conditions } = write;
  const { create } = service.options;
  // `create.input` may refuse a second time, for example because of a quota.
  if (await earlierReceipt(service, write)) return { shown: await service.read(id, by), isRepeated: true };
  const forbidden = () => new HttpRefusal(403, 'ENTITY_FORBIDDEN', 'You may not create an entity with this id.');
  const checked = await checkPayload(create?.schema ?? true, body);
  const input = await callApp('The option "create"', () => create?.input(checked, by, id));
  if (isDenial(input)) throw forbidden();
  const before = conditions.isPresent ? await service.read(id, by) : undefined;
  if (before) await conditions.check(service.instance, id, before.revision);
  else conditions.checkUntagged();
  // A creation must not follow a deletion that the precondition has not seen.
  if (before) throw new SynodError('ENTITY_EXISTS', 'The entity exists.');
  const isParsed = service.instance.schemas?.has(create?.schema);
  const options = { by, key, [SERVED]: { alias, fingerprint, isParsed } };
  try {
    return showWritten(service, write, await service.entities.get(id).create(input, options));
  } catch (error) {
    const exists = isSynodError(error) && error.definite && ['ENTITY_EXISTS', 'ENTITY_PARKED'].includes(error.code);
    if (!exists) throw error;
    const shown = await service.read(id, by);
    if (!shown) throw forbidden();
    await conditions.check(service.instance, id, shown.revision);
    throw error;
  }
}

function showWritten(service: EntityService, { id, by, key }: HttpWrite, snapshot: EntitySnapshot): Written {
  // With a key, the caller repeats the write and gets its view from a newer instance. Without one, it must not.
  if (snapshot.isTooNew && key === undefined) return { shown: undefined, isRepeated: false };
  try {
    const shown = withRunning(service, service.show(id, snapshot, by), snapshot, by, id);
    return { shown, isRepeated: snapshot.outcome?.repeated === true };
  } catch (error) {
    throw withDefinite(error as SynodError, false);
  }
}
