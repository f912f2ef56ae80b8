import { isSame, mapLeaves, missingParts, partsNotIn, withDropped, without } from '../values/context-parts.ts';
import { resolveLinks, StorageDecoder } from '../values/decoder.ts';
import { StorageEncoder } from '../values/encoder.ts';
import { EndedActor } from '../values/ended-actor.ts';
import { OwnObjects } from '../values/own-objects.ts';
import type { DroppedFields } from '../values/record.ts';
import { type ActorLink, isLink } from '../values/storable.ts';
import { checkFieldsAreNew, checkRestIsUnchanged } from './additions.ts';
import type { Prepare } from './fit-context.ts';
import { type Migration, migratedValue } from './migration.ts';

// A migration that drops a field without naming it in `drops` may be wrong. So the field is kept for a time.

export const KEEP_DROPPED_DAYS = 30;

/** A path in the context of an actor, such as `the machine`. */
export interface ContextPath {
  readonly actor: string;
  /** The version whose entry in `migrate` concerns it. */
  readonly version: number;
  readonly path: readonly string[];
}

export const unexpired = <T extends Pick<DroppedFields, 'until'>>(all: readonly T[], now: number): T[] =>
  all.filter(({ until }) => until > now);

const decode = ({ fields }: DroppedFields): unknown => new StorageDecoder(true).value(fields, []);

function encode(fields: unknown): unknown {
  const links = new Map<unknown, ActorLink>();
  const encoder = new StorageEncoder('', (actor) => links.get(actor));
  return encoder.value(
    mapLeaves(fields, (leaf) => {
      // Only an earlier migration of the same restore can have made a value that cannot be stored.
      if (!isLink(leaf)) return encoder.ifStorable(leaf) === undefined ? undefined : leaf;
      const actor = new EndedActor('', 'stopped', undefined);
      links.set(actor, leaf);
      return actor;
    }),
    'context',
  );
}

/** Converts the contexts of one stored actor and its children, and keeps what the conversions drop. */
export class ContextConverter {
  /** The fields that the migrations have dropped without saying so. */
  readonly undeclared: ContextPath[] = [];
  /** The paths in `drops` that still have their old value. */
  readonly remaining: ContextPath[] = [];
  /** The top-level fields that `recover` has not put back in full, with the version that dropped them. */
  readonly unrecovered: ContextPath[] = [];
  /** The paths in `drops` that match a part of a context or of its kept fields. */
  readonly matched: ContextPath[] = [];
  /** The dropped fields of the actors so far. Those of a child that has gone are left out. */
  readonly kept: DroppedFields[] = [];
  /** The owners of `kept`. */
  readonly owners: Set<string> = new Set();
  readonly #stored: readonly DroppedFields[];
  readonly #from: number;
  readonly #now: number;

  constructor(stored: readonly DroppedFields[], from: number, now: number) {
    this.#stored = stored;
    this.#from = from;
    this.#now = now;
  }

  /**
   * Applies migrations to a context, which they may change in place. `actor` names its `owner` for people.
   * `prepare` gets the context before each migration, with the index of that.
   */
  convert(context: unknown, migrations: readonly Migration[], owner: string, actor: string, prepare: Prepare): unknown {
    let kept = this.#stored.filter((each) => each.owner === owner);
    const converted = migrations.reduce((given, migration, at) => {
      const old = prepare(at, given);
      const { recover, adds, drops = [] } = migration;
      const version = this.#from + at;
      if (adds) checkFieldsAreNew(old, adds, version);
      if (!recover && !migration.context && drops.length === 0) return old;
      // The encoding also copies dates and bytes, which `context` could change in place.
      const encoded = adds && encode(old);
      const before = without(old, []);
      for (const path of drops) {
        const found: unknown[] = [];
        without([before, ...kept.map(decode)], [`*.${path}`], found);
        if (found.length > 0) this.matched.push({ actor, version, path: [path] });
      }
      const repaired = recover ? recovered(old, recover, kept) : old;
      kept = kept.flatMap((each) => withoutDeclared(each, drops));
      for (const each of recover ? kept : [])
        for (const [field] of partsNotIn(repaired, decode(each)))
          this.unrecovered.push({ actor, version: each.version, path: [String(field)] });
      const result = withoutConstants(repaired, () => migratedValue(repaired, 'context', [migration]));
      // The next migration may change its argument in place, so a frozen result is copied.
      const after = resolveLinks(result, (link) => link);
      if (adds) checkRestIsUnchanged(encoded, encode(without(after, adds)), version);
      const fields = this.#compare(before, after, drops, { actor, version });
      const until = Math.ceil(this.#now) + KEEP_DROPPED_DAYS * 86_400_000;
      if (fields !== undefined) kept.push({ owner, version, until, fields: encode(fields) });
      return after;
    }, context);
    this.kept.push(...unexpired(kept, this.#now));
    if (kept.length > 0) this.owners.add(owner);
    return converted;
  }

  /** As `convert`, but it notes nothing. */
  preview(context: unknown, migrations: readonly Migration[], owner: string, prepare: Prepare): unknown {
    return new ContextConverter(this.#stored, this.#from, this.#now).convert(context, migrations, owner, '', prepare);
  }

  /** Returns what is lost without a declaration. */
  #compare(before: unknown, after: unknown, drops: readonly string[], place: Omit<ContextPath, 'path'>): unknown {
    for (const path of drops) {
      const old: unknown[] = [];
      const still: unknown[] = [];
      without(before, [path], old);
      without(after, [path], still);
      if (!path.endsWith('*') && still.some(Boolean) && isSame(old, still))
        this.remaining.push({ ...place, path: [path] });
    }
    const seen = new Set<string>();
    return missingParts(drops.length > 0 ? without(before, drops) : before, after, (path, old) => {
      if (isLink(old) && hasLink(after, old)) return;
      if (!seen.has(String(path))) this.undeclared.push({ ...place, path });
      seen.add(String(path));
    });
  }
}

/** Calls a conversion of `old`, and copies the objects that it brings in, because it may give them to each actor. */
function withoutConstants(old: unknown, convert: () => unknown): unknown {
  const own = new OwnObjects();
  own.claim(old);
  const result = own.adopt(convert());
  own.findChanges([[result]], () => {});
  return result;
}

function recovered(context: unknown, recover: NonNullable<Migration['recover']>, kept: readonly DroppedFields[]) {
  // The latest drop is undone first.
  if (typeof recover !== 'function')
    return kept.reduceRight(
      (own, each) => (recover.includes(each.version) ? withDropped(own, decode(each)) : own),
      context,
    );
  const dropped = Object.fromEntries(kept.map((each) => [each.version, decode(each)]));
  const migration: Migration = { context: (old) => recover(old, dropped) };
  const result = withoutConstants(context, () => migratedValue(context, 'context', [migration]));
  return resolveLinks(result, (link) => link);
}

function hasLink(context: unknown, { path }: ActorLink): boolean {
  let isFound = false;
  mapLeaves(context, (leaf) => {
    isFound ||= isLink(leaf) && isSame(leaf.path, path);
  });
  return isFound;
}

function withoutDeclared(kept: DroppedFields, drops: readonly string[]): DroppedFields[] {
  const removed: unknown[] = [];
  const rest = drops.length > 0 && without(decode(kept), drops, removed);
  if (removed.length === 0) return [kept];
  const { owner, version, until } = kept;
  return isSame(rest, {}) ? [] : [{ owner, version, until, fields: encode(rest) }];
}
