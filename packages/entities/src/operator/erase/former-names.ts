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

/**
 * The fields of an old actor that its migrations remove, and from which they make one of the fields `names`.
 * It finds them by trial: erasing such a field changes the value that the migrations give to a named one.
 */
export function formerNamesIn(actor: ActorRecord, names: ReadonlySet<string>, migrate: Migrate): string[] {
  const migrated = migrate(actor);
  if (!migrated) return [];
  const namedIn = ({ snapshot }: ActorRecord) =>
    fingerprintOf(fieldsIn(snapshot).filter(([name]) => names.has(name as string)));
  const kept = new Set(fieldsIn(migrated.snapshot).map(([name]) => name));
  const values = namedIn(migrated);
  return [...new Set(fieldsIn(actor.snapshot).map(([name]) => name))].filter((name): name is string => {
    if (typeof name !== 'string' || kept.has(name) || names.has(name)) return false;
    const rules = { names: new Set([name]), id: '', erasesCopies: false, texts: new SoughtTexts() };
    const without = migrate(erasedActor(actor, new Eraser('survey', rules)));
    return !!without && namedIn(without) !== values;
  });
}
