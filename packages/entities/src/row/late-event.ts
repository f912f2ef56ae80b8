import type { Message } from '@synod/protocol';
import { unlessThrown } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { EntityOperation } from '../requests/requests.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { packArgument, packBytes, unpackArgument, unpackBytes } from '../values/values.ts';
import { creationTimeOf } from './creation.ts';
import type { EntityState } from './state.ts';

// A late event is one that the app's code sends to an actor of an entity that has left memory. It travels as a `send`
// whose `input` names its receiver, because a relay of 0.7.0 would drop a new field.

/** No entity has this revision. So an owner of 0.7.0, which cannot check the receiver, refuses the event. */
const NO_REVISION = Number.MAX_SAFE_INTEGER;

/**
 * Tells an entity from the earlier and later ones with its id.
 * The revision of the last deletion is not enough, because the row of a deleted entity expires.
 */
export const identityOf = (state: EntityState): string => `${state.deletedAt ?? 0} ${creationTimeOf(state)}`;

export interface LateReceiver {
  readonly identity: string;
  /** The ids from the entity's root actor. */
  readonly path: readonly string[];
}

/** An owner on the sender's instance gets the event itself, so that it may hold what cannot be stored. */
const originals = new WeakMap<EntityOperation, EventObject>();

export function lateOperation(name: string, receiver: LateReceiver, event: EventObject, key: string): EntityOperation {
  const whole = unlessThrown(() => packArgument(name, 'event', event));
  const operation: EntityOperation = {
    type: 'send',
    event: whole ?? packBytes({ type: String(event.type) }),
    input: packBytes({ ...receiver, isWhole: whole !== undefined }),
    after: NO_REVISION,
    key,
  };
  originals.set(operation, event);
  return operation;
}

/** Returns undefined for any other operation. @throws SynodError `ENTITY_INVALID`. */
export function lateEventOf(operation: EntityOperation): (LateReceiver & { readonly event: Message }) | undefined {
  if (operation.after !== NO_REVISION || !operation.input) return undefined;
  const { identity, path, isWhole } = unpackBytes(operation.input) as LateReceiver & { isWhole: boolean };
  const event = originals.get(operation) ?? (isWhole && unpackArgument(operation.event as Uint8Array));
  if (!event) throw entityInvalidError('event', 'only an event that can be stored reaches another instance');
  return { identity, path, event: event as Message };
}
