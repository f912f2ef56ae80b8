import { fingerprintOf, isPlainObject } from '@synod/statechart/internal';
import { type ActorRecord, fittingTraits, isSame } from '@synod/statechart/internal/host';
import { lostChangeError } from './errors.ts';

// An action or a promise runs after the save of its step. If it changes a context in place, a further step carries that
// change over to the row, which may have moved on by then.

type SnapshotRecord = ActorRecord['snapshot'];

/** A field of a context that was changed in place. Its values are in their stored form. */
interface FieldChange {
  /** The ids from the root to the actor. */
  readonly path: readonly string[];
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
  readonly isDeleted: boolean;
}

/** The traits of a record before and after a change in place, which may have shared, moved or copied an object. */
interface TraitsChange {
  readonly before: ActorRecord['traits'];
  readonly after: ActorRecord['traits'];
}

export type InPlaceChange = FieldChange | TraitsChange;

/** A fingerprint ignores the order of a Map or a Set, and `isSame` the kind of an object. */
const areEqual = (one: unknown, other: unknown): boolean =>
  fingerprintOf(one) === fingerprintOf(other) && isSame(one, other);

/** The changes in place between two records of the same actors. */
export function changesBetween(old: ActorRecord, now: ActorRecord): InPlaceChange[] {
  const changes: InPlaceChange[] = changedFields(old.snapshot, now.snapshot);
  if (!areEqual(old.traits, now.traits)) changes.push({ before: old.traits, after: now.traits });
  return changes;
}

/**
 * Returns a copy of `record` with the changes. If another step has changed the traits, its traits stay where they fit.
 * @throws SynodError `CONTEXT_MUTATED` if another step has changed one of the fields.
 */
export function withChanges(name: string, record: ActorRecord, changes: readonly InPlaceChange[]): ActorRecord {
  let { snapshot, traits } = record;
  for (const change of changes) {
    if ('field' in change) snapshot = withChange(name, snapshot, change);
    else if (areEqual(traits, change.before)) traits = change.after;
  }
  return { ...record, snapshot, traits: fittingTraits({ ...record, snapshot }, traits) };
}

/** The fields in which the contexts of two snapshots of the same actors differ. */
function changedFields(old: SnapshotRecord, now: SnapshotRecord, path: readonly string[] = []): FieldChange[] {
  const changes: FieldChange[] = [];
  for (const field of isPlainObject(now.context) ? Object.keys({ ...old.context, ...now.context }) : []) {
    const change = { path, field, before: old.context[field], after: now.context[field] };
    if (!areEqual(change.before, change.after)) changes.push({ ...change, isDeleted: !(field in now.context) });
  }
  for (const [id, { snapshot }] of Object.entries(now.children ?? {})) {
    const child = old.children[id];
    if (child) changes.push(...changedFields(child.snapshot, snapshot, [...path, id]));
  }
  return changes;
}

/**
 * Returns a copy of `snapshot` with the change. The change of a child that has gone is dropped with that child.
 * @throws SynodError `CONTEXT_MUTATED` if another step has changed the field.
 */
function withChange(name: string, snapshot: SnapshotRecord, change: FieldChange, depth = 0): SnapshotRecord {
  const { path, field, before, after, isDeleted } = change;
  const id = path[depth];
  if (id !== undefined) {
    const child = snapshot.children[id];
    if (!child) return snapshot;
    const changed = { ...child, snapshot: withChange(name, child.snapshot, change, depth + 1) };
    return { ...snapshot, children: { ...snapshot.children, [id]: changed } };
  }
  if (!areEqual(snapshot.context[field], before))
    throw lostChangeError(name, `another step has changed the field "${field}" meanwhile`);
  const context = { ...snapshot.context, [field]: after };
  if (isDeleted) delete context[field];
  return { ...snapshot, context };
}
