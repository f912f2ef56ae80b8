import { fingerprintOf, isMap, isPlainObject, isSet } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import { Eraser } from './eraser.ts';
import { erasedActor } from './parts.ts';
import { SoughtTexts } from './sought-texts.ts';

/** Returns an actor of an earlier version in its migrated form, if this process can compute that. */
export type Migrate = (actor: ActorRecord) => ActorRecord | undefined;

/** The fields at any depth of a value, each with its name. */
function fieldsIn(value: unknown): [name: unknown, value: unknown][] {
  if (Array.isArray(value) || isSet(value)) return [...value].flatMap(fieldsIn);
  const own = isMap(value) ? [...value] : isPlainObject(value) ? Object.entries(value) : [];
  return own.concat(own.flatMap(([, part]) => fieldsIn(part)));
}

const erased = (actor: ActorRecord, names: Iterable<string>): ActorRecord =>
  erasedActor(
    actor,
    new Eraser('survey', { names: new Set(names), id: '', erasesCopies: false, texts: new SoughtTexts() }),
  );

const fieldsByName = ({ snapshot }: ActorRecord) => Map.groupBy(fieldsIn(snapshot), ([name]) => name);

/**
 * The fields of an old actor that its migrations remove, and from which they make one of the fields `names`.
 * It finds them by trial: erasing such a field changes the value that the migrations give to a named one.
 * If that changes a field which must stay too, the old one `isNeeded`.
 */
export function formerNamesIn(actor: ActorRecord, names: ReadonlySet<string>, migrate: Migrate) {
  const migrated = migrate(actor);
  if (!migrated) return [];
  const namedIn = ({ snapshot }: ActorRecord) =>
    fingerprintOf(fieldsIn(snapshot).filter(([name]) => names.has(name as string)));
  const kept = fieldsByName(migrated);
  const values = namedIn(migrated);
  return [...fieldsByName(actor)].flatMap(([name, { length }]) => {
    if (typeof name !== 'string' || length <= (kept.get(name)?.length ?? 0) || names.has(name)) return [];
    const without = migrate(erased(actor, [name]));
    if (!without || namedIn(without) === values) return [];
    const restOf = (each: ActorRecord) => fingerprintOf(erased(each, [...names, name]).snapshot);
    return { name, isNeeded: restOf(without) !== restOf(migrated) };
  });
}
