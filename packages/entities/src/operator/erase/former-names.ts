import { fingerprintOf, isMap, isPlainObject, isSet } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import { versionOf } from '../../row/state.ts';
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
function formerNamesIn(actor: ActorRecord, migrated: ActorRecord, names: ReadonlySet<string>, migrate: Migrate) {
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

/** Collects the names that the erased fields had in the earlier versions of one entity. */
export class FormerNames {
  /** The versions of the machine in the row and its history. */
  readonly versions = new Set<number>();
  /** The names from which a migration also makes a field that is not erased. */
  readonly needed = new Set<string>();
  readonly #found = new Set<string>();
  /** The texts of the fields that the entity no longer has, from actors whose migration is unknown. */
  readonly #removed = new Map<string, Set<string>>();
  readonly #names: ReadonlySet<string>;
  readonly #migrate: Migrate | undefined;
  #current: { readonly version: number; readonly names: ReadonlyMap<unknown, unknown> } | undefined;

  constructor(names: ReadonlySet<string>, migrate: Migrate | undefined) {
    this.#names = names;
    this.#migrate = migrate;
  }

  /** The first actor must be that of the row. */
  meet(actor: ActorRecord): void {
    const version = versionOf(actor);
    this.versions.add(version);
    this.#current ??= { version, names: fieldsByName(actor) };
    const migrated = this.#migrate?.(actor);
    if (this.#migrate && migrated)
      for (const { name, isNeeded } of formerNamesIn(actor, migrated, this.#names, this.#migrate)) {
        this.#found.add(name);
        if (isNeeded) this.needed.add(name);
      }
    else if (version < this.#current.version)
      for (const [name, value] of fieldsIn(actor.snapshot))
        if (typeof name === 'string' && typeof value === 'string' && !this.#current.names.has(name))
          this.#removed.set(name, (this.#removed.get(name) ?? new Set<string>()).add(value));
  }

  /** Without its migration, a removed field counts as renamed if it has held one of the erased `texts`. */
  all(texts: SoughtTexts): Set<string> {
    const renamed = [...this.#removed].filter(([, held]) => held.values().some((text) => texts.has(text)));
    return new Set([...this.#found, ...renamed.map(([name]) => name)]).difference(this.#names);
  }
}
