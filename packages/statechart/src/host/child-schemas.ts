import type { AnyActorLogic, AnyStateMachine, EventObject } from 'xstate';
import { isMachine } from '../chart/functions.ts';
import { handlesEvent } from '../versions/fit-names.ts';
import { ArgumentSchemas } from './argument-schemas.ts';

// A host applies the root's schemas. An event from outside that has none there gets that of a child to which it goes.

const known = new WeakMap<AnyStateMachine, ArgumentSchemas | undefined>();

/** The schemas of a machine for its messages, whose refusal may be logged. @throws SynodError `OPTION_UNKNOWN`. */
export function schemasOf(machine: AnyStateMachine): ArgumentSchemas | undefined {
  if (!known.has(machine))
    known.set(machine, ArgumentSchemas.of(machine, { code: 'MESSAGE_INVALID', hidesValues: true }));
  return known.get(machine);
}

/** Returns the event that a `child` gets. @throws SynodError `MESSAGE_INVALID`, `SCHEMA_ASYNC` or `SCHEMA_FAILED`. */
export function eventForChild(root: AnyStateMachine, child: AnyActorLogic, event: EventObject): EventObject {
  if (!isMachine(child) || schemasOf(root)?.schemaOf(event.type)) return event;
  const schemas = schemasOf(child);
  return schemas && handlesEvent(child, event.type) ? schemas.parseEvent(`the child "${child.id}"`, event) : event;
}
