import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';

/** Names an entity in messages, as `order "17"`. */
export const entityLabel = (name: string, id: string): string => `${name} ${JSON.stringify(id.slice(0, 100))}`;

export const entityInvalidError = (what: string, advice: string) =>
  new SynodError('ENTITY_INVALID', `Invalid ${what}; ${advice}.`);

export const entityNotFoundError = (label: string, definite = true) =>
  new SynodError('ENTITY_NOT_FOUND', `The entity ${label} does not exist; create it first.`, { definite });

export const entityDoneError = (label: string) =>
  new SynodError('ENTITY_DONE', `The entity ${label} has reached a final state; read it, or delete it.`);

export const entityNotParkedError = (label: string): SynodError =>
  new SynodError('ENTITY_NOT_PARKED', `The entity ${label} is not parked, so it did not get the event; use send.`);

export const isMismatch = (reason: string | null): boolean => !!reason?.startsWith('SNAPSHOT_MISMATCH');

export function entityParkedError(label: string, reason: string, advice = ''): SynodError {
  const why = isMismatch(reason) ? 'because it does not fit the running machine' : 'until it is resumed or deleted';
  return new SynodError('ENTITY_PARKED', `The entity ${label} is parked ${why}.${advice} It failed with: ${reason}`);
}

export const entityStrandedError = (label: string, stored: number, running: number) =>
  new SynodError(
    'ENTITY_PARKED',
    `The entity ${label} was stored by version ${stored} of the machine, and this is version ${running}; it goes on once version ${stored} or a later one runs. It is stranded, so resuming does not help.`,
  );

export const entityTooNewError = (reader: { name: string; version: number; knowsVersion: boolean }) =>
  new SynodError(
    'ENTITY_TOO_NEW',
    reader.knowsVersion
      ? `This instance has version ${reader.version} of the machine, and cannot read entities "${reader.name}" that a later version has changed; use an instance with the latest machine and its option "version".`
      : `This client has no option "version", so it cannot tell whether its machine fits the entities "${reader.name}" that a migration has changed; pass the "version" of its machine, and its "migrate", to entities.`,
  );

export const entityTooLargeError = (
  what: string,
  bytes: number,
  maxBytes: number,
  advice = 'keep large data elsewhere',
) => new SynodError('ENTITY_TOO_LARGE', `${what} has ${bytes} bytes, and ${maxBytes} are allowed; ${advice}.`);

export const entityBusyError = (limit: string) =>
  new SynodError('ENTITY_BUSY', `Reached the limit of ${limit}; try again later.`);

export const entityUnreadableError = (label: string, cause: unknown) =>
  new SynodError(
    'ENTITY_UNREADABLE',
    `The stored entity ${label} cannot be read (${describeError(cause)}); upgrade Synod, restore its row from a backup, or delete it.`,
    { cause },
  );

/** Adds to the reason of a timeout what the store waits for. */
export function withWait(why: string, table: { readonly describeWait?: () => string | undefined }): string {
  const wait = table.describeWait?.();
  return wait && !why.includes(wait) ? `${why} ${wait}` : why;
}

export const entityTimeoutError = (label: string, why: string, definite: boolean) =>
  new SynodError('ENTITY_TIMEOUT', `The request to the entity ${label} timed out: ${why}`, { definite });

export const storeUnavailableError = (cause: unknown, definite = true) =>
  new SynodError('ENTITY_STORE_UNAVAILABLE', `The store of the entities has failed: ${describeError(cause)}`, {
    cause,
    definite,
  });

export const entitiesClosedError = () =>
  new SynodError('SYSTEM_STOPPED', 'The entities of this instance are closed; send the request to another instance.');

export const withDefinite = ({ code, message, cause, details }: SynodError, definite: boolean) =>
  new SynodError(code, message, { cause, definite, details });

export const historyUnsupportedError = () =>
  new SynodError(
    'ENTITY_UNSUPPORTED',
    'This store cannot keep a history of entities; give its tables the method history.',
  );

/** An erasure has changed the row beside its owner. That loads the entity again, and nothing has failed. */
export const erasedMeanwhileError = (): SynodError =>
  new SynodError('ENTITY_STORE_UNAVAILABLE', 'Fields of the entity were erased meanwhile; try again.', {
    definite: true,
    details: { isErased: true },
  });

export const outdatedError = (): SynodError =>
  storeUnavailableError('another instance has taken the entity over, or the store has lost a write.');
