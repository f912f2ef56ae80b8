import { type Address, type Message, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';

export const nameInvalidError = (what: 'a node' | 'an actor', name: string) => {
  const advice =
    what === 'a node'
      ? 'use letters, digits, ".", "-" or "_"'
      : `use 1 to 255 letters, digits or ._-:@+/=#%~'|$!&, and encodeURIComponent for other text. The name system is reserved`;
  return new SynodError('NAME_INVALID', `Invalid name "${String(name).slice(0, 100)}" of ${what}; ${advice}.`);
};

export const nameTakenError = (name: string, node: string) =>
  new SynodError(
    'NAME_TAKEN',
    `An actor "${name}" is already running on ${node}; stop it first, or choose another name.`,
  );

export const storageMissingError = (what: string, alternative = '') =>
  new SynodError(
    'STORAGE_MISSING',
    `A restart would lose ${what}, because the system has no storage. Give createSystem the option storage: createLmdbStorage({ cluster, directory }), or createMemoryStorage() in a test.${alternative}`,
  );

export const systemStoppedError = () =>
  new SynodError('SYSTEM_STOPPED', 'The actor system has stopped; create a new one.');

/** The error has `definite: false`, because the actions before the one that threw have run. */
export const actorCrashedError = (actor: Address, cause: unknown): SynodError =>
  new SynodError('ACTOR_CRASHED', `${actor} failed on the request: ${describeError(cause)}`, {
    cause,
    definite: false,
  });

export const actorEndedError = (actor: Address): SynodError =>
  new SynodError('ACTOR_UNKNOWN', `The actor ${actor} ended before it took the request; start it again.`);

export const actorStartingError = (actor: Address): SynodError =>
  new SynodError('SNAPSHOT_REFUSED', `The actor ${actor} is starting; take the snapshot once it runs.`);

/** With `hasActed`, custom actions have run and cannot be undone, so the error is not definite. */
export const eventRefusedError = (actor: Address, type: string, cause: unknown, hasActed: boolean): SynodError =>
  new SynodError(
    'EVENT_REFUSED',
    `${actor} refused the event ${String(type).slice(0, 100)} and keeps its state: ${describeError(cause)}`,
    { cause, definite: !hasActed },
  );

export const actorParkedError = (actor: Address, cause: unknown): SynodError =>
  new SynodError(
    'ACTOR_PARKED',
    `${actor} is parked until it is resumed or erased. It failed with: ${describeError(cause)}`,
    { cause },
  );

export function eventsDroppedText(actor: Address, phase: 'parked' | 'ended', count: number, first: Message): string {
  const what = phase === 'parked' ? 'was parked' : 'has ended';
  const type = JSON.stringify(first.type.slice(0, 100));
  return `${actor} ${what} before it could take ${count} of its events, first ${type}; stop their senders first, or await dispatch.`;
}

export const notStoredError = (): SynodError =>
  new SynodError('SYSTEM_STOPPED', 'The actor system stopped before the step was known to be stored.', {
    definite: false,
  });

export const actorUnknownError = (actor: string): SynodError =>
  new SynodError('ACTOR_UNKNOWN', `No actor ${actor} is running; start it first.`);

/** The error is not definite, because the request has reached its actor. */
export const replyUnsentError = (why: string): SynodError =>
  new SynodError('REPLY_UNSENT', `The request has arrived, but its reply could not be sent. ${why}`, {
    definite: false,
  });

export const mailboxFullError = (to: Address): SynodError =>
  new SynodError(
    'MAILBOX_FULL',
    `The mailbox of ${to} is full; await system.room(address) before each message of a burst, or try again later.`,
  );
