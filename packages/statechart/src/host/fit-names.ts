import type { AnyStateMachine } from 'xstate';
import { isMachine } from '../open/functions.ts';
import { stateIndexOf } from './fit-states.ts';
import type { Migration, Versions } from './migration.ts';

// A restore ignores a key of `events` or `actors` that matches nothing, so a misspelt key leaves values unconverted.

const matches = (descriptor: string, type: string): boolean =>
  descriptor.endsWith('*') ? `${type}.`.startsWith(descriptor.slice(0, -1)) : descriptor === type;

const statesOf = (machine: AnyStateMachine) => [...stateIndexOf(machine).byPath.values()];

/** Whether any state of a machine has a transition for an event. */
export const handlesEvent = (machine: AnyStateMachine, type: string): boolean =>
  statesOf(machine).some(({ transitions }) => [...transitions.keys()].some((each) => matches(each, type)));

/**
 * Describes the events and actors of a migration that a machine lacks.
 * `mayExist` accepts others, such as spawned actors.
 */
export function* unknownNames(
  machine: AnyStateMachine,
  { events = {}, actors = {} }: Migration,
  mayExist: (name: string, ofActor?: Migration) => boolean,
): Generator<string> {
  const unknown = (what: string) => `The migration names ${what}, which "${machine.id}" does not have`;
  for (const type of Object.keys(events))
    if (!handlesEvent(machine, type) && !mayExist(type)) yield unknown(`the event "${type}"`);
  for (const [name, migration] of Object.entries(actors)) {
    const invoke = statesOf(machine)
      .flatMap((state) => state.invoke)
      .find(({ id }) => id === name);
    const logic = machine.implementations.actors[name] ?? machine.implementations.actors[invoke?.src as string];
    if (isMachine(logic)) yield* unknownNames(logic, migration, mayExist);
    else if (!logic && !invoke && !mayExist(name, migration)) yield unknown(`the actor "${name}"`);
  }
}

/** Only the old machine can tell a misspelt name from a removed one, so this logs and does not refuse. */
export function warnOfUnknownNames(
  machine: AnyStateMachine,
  { migrate = {} }: Versions,
  log: { warn(code: string, text: string): void },
): void {
  const renames = ({ ids, children, actors = {} }: Migration, name: string): boolean =>
    name in { ...ids, ...children } || Object.values(actors).some((each) => renames(each, name));
  const isRenamed = (name: string) => Object.values(migrate).some((each) => renames(each, name));
  for (const [from, migration] of Object.entries(migrate))
    for (const text of unknownNames(machine, migration, isRenamed))
      log.warn('MIGRATION_INVALID', `${text}. Unless version ${from} had that name, correct migrate.${from}.`);
}
