import type { Message } from '@synod/protocol';
import { unlessThrown } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { EntityOperation, OperationOf } from '../requests/requests.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { packArgument, packBytes, unpackArgument } from '../values/values.ts';
import type { EntityState } from './state.ts';

// A late event is one for an entity that has left memory. The app's code has sent it to a kept reference, or an actor
// to the entity's address.

/**
 * Tells an entity from the earlier and later ones with its id.
 * The revision of the last deletion is not enough, because the row of a deleted entity expires.
 */
export const identityOf = (state: EntityState): string => `${state.deletedAt ?? 0} ${state.createdAt}`;

export type LateRoute = Pick<OperationOf<'late'>, 'identity' | 'path' | 'from'>;

/** An owner on the sender's instance gets the event itself, so that it may hold what cannot be stored. */
const originals = new WeakMap<EntityOperation, EventObject>();

export function lateOperation(name: string, route: LateRoute, event: EventObject, key: string): EntityOperation {
  const whole = unlessThrown(() => packArgument(name, 'event', event));
  const operation: EntityOperation = {
    type: 'late',
    ...route,
    event: whole ?? packBytes({ type: String(event.type) }),
    isCut: whole === undefined,
    key,
  };
  originals.set(operation, event);
  return operation;
}

/** @throws SynodError `ENTITY_INVALID`. */
export function lateEventOf(operation: OperationOf<'late'>): Message {
  const event = originals.get(operation) ?? (!operation.isCut && unpackArgument(operation.event));
  if (!event) throw entityInvalidError('event', 'only an event that can be stored reaches another instance');
  return event as Message;
}
