import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../base/errors.ts';
import { isPromise } from '../base/realms.ts';
import { isMachine } from '../chart/functions.ts';
import { stateIndexOf } from './fit-states.ts';
import { type Migration, migrationEntry, type Versions } from './migration.ts';

// A restore ignores a key of `events` or `actors` that matches nothing, so a misspelt key leaves values unconverted.

const matches = (descriptor: string, type: string): boolean =>
  descriptor.endsWith('*') ? `${type}.`.startsWith(descriptor.slice(0, -1)) : descriptor === type;

const statesOf = (machine: AnyStateMachine) => [...stateIndexOf(machine).byPath.values()];

const descriptors = new WeakMap<AnyStateMachine, readonly string[]>();

/** The event types and wildcards for which any state of a machine has a transition. */
export function eventDescriptorsOf(machine: AnyStateMachine): readonly string[] {
  const own = descriptors.get(machine) ?? statesOf(machine).flatMap(({ transitions }) => [...transitions.keys()]);
  descriptors.set(machine, own);
  return own;
}

export const handlesEvent = (machine: AnyStateMachine, type: string): boolean =>
  eventDescriptorsOf(machine).some((each) => matches(each, type));

/**
 * Tries a migration on an event without fields, and returns its new type.
 * Returns undefined if the type is unknown, or if the migration keeps the event as it is, to let it go unhandled.
 */
function typeAfter(type: string, { events }: Migration): string | undefined {
  const convert = migrationEntry(events, type);
  if (!convert) return type;
  const read = new Set<PropertyKey>(['type']);
  const event = new Proxy({ type }, { get: (own, name) => read.add(name) && Reflect.get(own, name) });
  const converted = unlessThrown(() => convert(event));
  if (isPromise(converted)) converted.catch(() => {});
  // The function needs the fields, so only its text can tell whether it may set a type.
  if (!converted?.type) return /\btype\b/.test(String(convert)) ? undefined : type;
  const isKept = converted.type === type && read.size === 1 && Object.keys(converted).length === 1;
  // A type may be built from a field.
  return isKept || /undefined/.test(converted.type) ? undefined : converted.type;
}

/**
 * Describes the events and actors of a migration that a machine lacks.
 * `mayExist` accepts others, such as spawned actors.
 * `later` says that the machine is the new one, and has the migrations that follow. They may rename an event again.
 */
export function* unknownNames(
  machine: AnyStateMachine,
  own: Migration,
  mayExist: (name: string, ofActor?: Migration) => boolean,
  later?: readonly Migration[],
): Generator<string> {
  const { events = {}, actors = {} } = own;
  const unknown = (what: string) => `The migration names ${what}, which "${machine.id}" does not have`;
  const isUnknown = (type: string | undefined): type is string => !!type && !handlesEvent(machine, type);
  for (const key of Object.keys(events)) {
    let type: string | undefined = key;
    for (const each of later ? [own, ...later] : []) if (isUnknown(type)) type = typeAfter(type, each);
    if (isUnknown(type) && !mayExist(key)) yield unknown(`the event "${type}"`);
  }
  for (const [name, migration] of Object.entries(actors)) {
    const invoke = statesOf(machine)
      .flatMap((state) => state.invoke)
      .find(({ id }) => id === name);
    const logic = machine.implementations.actors[name] ?? machine.implementations.actors[invoke?.src as string];
    if (isMachine(logic)) yield* unknownNames(logic, migration, mayExist, later);
    else if (!logic && !invoke && !mayExist(name, migration)) yield unknown(`the actor "${name}"`);
  }
}

const withChildren = (migration: Migration): Migration[] => [
  migration,
  ...Object.values(migration.actors ?? {}).flatMap(withChildren),
];

/** Only the old machine can tell a misspelt name from a removed one, so this logs and does not refuse. */
export function warnOfUnknownNames(
  machine: AnyStateMachine,
  { migrate = {} }: Versions,
  log: { warn(code: string, text: string): void },
): void {
  const migrationsAfter = (version: number) =>
    Object.entries(migrate).flatMap(([from, each]) => (Number(from) > version ? withChildren(each) : []));
  const isRenamed = (name: string) => migrationsAfter(0).some(({ ids, children }) => name in { ...ids, ...children });
  const schema: unknown = Object(machine.schemas).context;
  if (schema && !('~standard' in Object(schema)) && Object.keys(migrate).length > 0)
    log.warn('MIGRATION_INVALID', `schemas.context of "${machine.id}" is no Standard Schema, so it checks nothing.`);
  for (const [from, migration] of Object.entries(migrate))
    for (const text of unknownNames(machine, migration, isRenamed, migrationsAfter(Number(from))))
      log.warn('MIGRATION_INVALID', `${text}. Unless version ${from} had that name, correct migrate.${from}.`);
}
