import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { isPromise } from '../realms.ts';
import type { Migration } from './migration.ts';
import type { ActorIdPath, ActorRecord, SnapshotRecord } from './record.ts';

// A record has the names of the context fields with which its machines begin, so that a restore can see a renaming.

/** Ends a loop that waits for a placeholder to run out. */
const MAX_READS = 10_000;

/** A value that has each field, can be called, is empty as a list, and counts as 0. */
function createPlaceholder(): unknown {
  let reads = 0;
  const fixed = new Map<PropertyKey, unknown>([
    ['then', undefined],
    ['length', 0],
    [Symbol.iterator, () => [].values()],
    [Symbol.toPrimitive, () => 0],
  ]);
  const next = (): unknown => {
    if (++reads > MAX_READS) throw new Error('the placeholder has no end');
    return placeholder;
  };
  const placeholder = new Proxy(() => {}, { get: (_, key) => (fixed.has(key) ? fixed.get(key) : next()), apply: next });
  return placeholder;
}

/**
 * A real creation would not do, because its fields may depend on its input: two creations of one machine could then
 * look like a renaming. A placeholder always gives the same fields.
 */
function contextForPlaceholder(factory: (args: object) => unknown): unknown {
  const any = createPlaceholder();
  const context = unlessThrown(() => factory({ input: any, self: any, spawn: any }));
  return isPromise(context) ? void context.catch(() => {}) : context;
}

const known = new WeakMap<object, readonly string[]>();
const NONE: readonly string[] = [];

/** The fields of a machine's initial context. A function that throws without a real input has none. */
export function initialFieldNamesOf({ config: { context } }: AnyStateMachine): readonly string[] {
  if (!context) return NONE;
  let names = known.get(context);
  if (!names) {
    names = Object.keys(Object(typeof context === 'function' ? contextForPlaceholder(context) : context));
    known.set(context, names);
  }
  return names;
}

/** The key in `initialFields` for the child with the logic `src` of the actor with the key `parent`. */
export const logicKeyOf = (parent: string, src: string): string => `${parent}/${src}`;

/** The initial fields that a record has for the actor at `path`. Records before 0.9.0 have none. */
export function storedFieldNamesAt(record: ActorRecord, path: ActorIdPath): readonly string[] {
  let snapshot: SnapshotRecord | undefined = record.snapshot;
  let key = '';
  for (const id of path) {
    const child: SnapshotRecord['children'][string] | undefined = snapshot?.children[id];
    key = logicKeyOf(key, child?.src ?? '');
    snapshot = child?.snapshot;
  }
  return record.initialFields?.[key] ?? NONE;
}

/** Whether the root of a record has a field that its machine no longer begins with. */
export function hasFormerField({ initialFields }: ActorRecord, machine: AnyStateMachine): boolean {
  const names = initialFieldNamesOf(machine);
  return initialFields?.['']?.some((field) => !names.includes(field)) ?? false;
}

/** The initial fields of the machine that has stored a context, and of the one that restores it. */
interface FieldChange {
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly migrations: readonly Migration[];
  /** Whether the context lacks a field after its migrations, and before it gets initial values. */
  lacks(field: string): boolean;
}

/**
 * Describes a change that may be a renaming: one initial field has gone, and another has appeared without a value.
 * A field has not gone if `drops` names it, or if a migration has replaced it with a new one.
 */
export function describeRenaming({ before, after, migrations, lacks }: FieldChange): string | undefined {
  const isDropped = (field: string) => migrations.some(({ drops }) => drops?.includes(field));
  const appeared = after.filter((field) => lacks(field) && !before.includes(field));
  if (appeared.length === 0) return undefined;
  const isReplaced = (field: string) => lacks(field) && after.some((each) => !lacks(each) && !before.includes(each));
  const gone = before.filter((field) => !after.includes(field) && !isDropped(field) && !isReplaced(field));
  if (gone.length === 0) return undefined;
  const [old, added] = [gone, appeared].map((fields) => fields.map((field) => JSON.stringify(field)).join(', '));
  return `the context field ${old} has gone, and ${added} has appeared; set ${added} in "context" of a migration, or name ${old} in "drops" if they are unrelated`;
}
