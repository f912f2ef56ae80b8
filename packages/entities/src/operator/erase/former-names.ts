import { fingerprintOf, isMap, isPlainObject, isSet } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import { versionOf } from '../../row/state.ts';
import { Eraser } from './eraser.ts';
import { ErasedFields, ITEM, isErasable, keyOf, type Path } from './fields.ts';
import { erasedActor } from './parts.ts';
import { SoughtTexts } from './sought-texts.ts';

/** Returns an actor of an earlier version in its migrated form, if this process can compute that. */
export type Migrate = (actor: ActorRecord) => ActorRecord | undefined;

interface Field {
  readonly name: unknown;
  readonly value: unknown;
  readonly path: Path;
}

/** The fields at any depth of a value. */
function fieldsIn(value: unknown, outer: Path = []): Field[] {
  if (Array.isArray(value) || isSet(value)) return [...value].flatMap((item) => fieldsIn(item, [...outer, ITEM]));
  return (entriesOf(value) ?? []).flatMap(([name, part]) => {
    const path = [...outer, name];
    return [{ name, value: part, path }, ...fieldsIn(part, path)];
  });
}

const entriesOf = (value: unknown): [unknown, unknown][] | undefined =>
  isMap(value) ? [...value] : isPlainObject(value) ? Object.entries(value) : undefined;

/** The data of a value outside some fields. */
function outside(value: unknown, fields: ErasedFields, outer: Path = []): unknown {
  if (Array.isArray(value) || isSet(value)) return [...value].map((item) => outside(item, fields, [...outer, ITEM]));
  const rest = entriesOf(value)?.flatMap(([name, part]) => {
    const path = [...outer, name];
    return fields.at(path).length > 0 ? [] : [[name, outside(part, fields, path)]];
  });
  return rest ?? value;
}

const erased = (actor: ActorRecord, fields: ErasedFields): ActorRecord =>
  erasedActor(actor, new Eraser('survey', { fields, id: '', erasesCopies: false, texts: new SoughtTexts() }));

const fieldsByPath = ({ snapshot }: ActorRecord) =>
  Map.groupBy(fieldsIn(snapshot), ({ path }) =>
    keyOf(path.flatMap((key) => (key === ITEM ? [] : typeof key === 'string' ? key : ''))),
  );

/**
 * The fields of an old actor that its migrations remove or move, and from which they make one of the `named` fields.
 * It finds them by trial: erasing such a field too changes the value that the migrations give to a named one.
 * If that changes a field which must stay, the old one `isNeeded`.
 */
function formerNamesIn(actor: ActorRecord, migrated: ActorRecord, named: ErasedFields, migrate: Migrate) {
  const isNamed = ({ path }: Field) => named.at(path).length > 0;
  const kept = fieldsByPath(migrated);
  const gone = [...fieldsByPath(actor)].flatMap(([path, fields]) =>
    fields.length > (kept.get(path)?.length ?? 0)
      ? fields.filter((field) => !isNamed(field)).map(({ name }) => name)
      : [],
  );
  if (gone.length === 0) return [];
  const namedIn = ({ snapshot }: ActorRecord) =>
    fingerprintOf(
      fieldsIn(snapshot)
        .filter(isNamed)
        .map(({ name, value }) => [name, value]),
    );
  // A migration may throw on an erased value.
  const rest = erased(actor, named);
  const migratedRest = migrate(rest);
  const [old, current] = migratedRest ? [rest, migratedRest] : [actor, migrated];
  const values = namedIn(current);
  return [...new Set(gone)].flatMap((name) => {
    if (typeof name !== 'string' || !isErasable(name)) return [];
    const without = migrate(erased(old, new ErasedFields([name])));
    if (!without || namedIn(without) === values) return [];
    const both = new ErasedFields([...named.all, name]);
    const restOf = ({ snapshot }: ActorRecord) => fingerprintOf(outside(snapshot, both));
    return { name, isNeeded: restOf(without) !== restOf(current) };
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
  readonly #fields: ErasedFields;
  readonly #migrate: Migrate | undefined;
  #current: { readonly version: number; readonly names: ReadonlySet<unknown> } | undefined;

  constructor(fields: ErasedFields, migrate: Migrate | undefined) {
    this.#fields = fields;
    this.#migrate = migrate;
  }

  /** The first actor must be that of the row. */
  meet(actor: ActorRecord): void {
    const version = versionOf(actor);
    this.versions.add(version);
    this.#current ??= { version, names: new Set(fieldsIn(actor.snapshot).map(({ name }) => name)) };
    const migrated = this.#migrate?.(actor);
    if (this.#migrate && migrated)
      for (const { name, isNeeded } of formerNamesIn(actor, migrated, this.#fields, this.#migrate)) {
        this.#found.add(name);
        if (isNeeded) this.needed.add(name);
      }
    else if (version < this.#current.version)
      for (const { name, value, path } of fieldsIn(actor.snapshot))
        if (
          typeof name === 'string' &&
          typeof value === 'string' &&
          !this.#current.names.has(name) &&
          this.#fields.at(path).length === 0
        )
          this.#removed.set(name, (this.#removed.get(name) ?? new Set<string>()).add(value));
  }

  /** Without its migration, a removed field counts as renamed if it has held one of the erased `texts`. */
  all(texts: SoughtTexts): Set<string> {
    const renamed = [...this.#removed].filter(([, held]) => held.values().some((text) => texts.has(text)));
    return new Set([...this.#found, ...renamed.map(([name]) => name)]);
  }
}
