import { type Address, describeError, SynodError } from '@synod/protocol';

export const nameInvalid = (what: string, name: string) =>
  new SynodError(
    'NAME_INVALID',
    `Invalid name "${name.slice(0, 100)}" of ${what}; use letters, digits, ".", "-" or "_". The name system and names that start with ask- are reserved.`,
  );

export const nameTaken = (name: string, node: string) =>
  new SynodError(
    'NAME_TAKEN',
    `An actor "${name}" is already running on ${node}; stop it first, or choose another name.`,
  );

export const stopped = () => new SynodError('SYSTEM_STOPPED', 'The actor system has stopped; create a new one.');

/** Not definite: the actions before the one that threw have run. */
export const actorCrashed = (actor: Address, cause: unknown): SynodError =>
  new SynodError('ACTOR_CRASHED', `${actor} failed on the request: ${describeError(cause)}`, {
    cause,
    definite: false,
  });

export const actorEnded = (actor: Address): SynodError =>
  new SynodError('ACTOR_UNKNOWN', `The actor ${actor} ended before it took the request; start it again.`);

export const starting = (actor: Address): SynodError =>
  new SynodError('SNAPSHOT_REFUSED', `The actor ${actor} is starting; take the snapshot once it runs.`);
