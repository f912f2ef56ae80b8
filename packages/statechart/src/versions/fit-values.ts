import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { receivedAt, senderOf, withSender } from '../authoring/sender.ts';
import { unlessThrown } from '../base/errors.ts';
import { isPlainObject } from '../base/realms.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isSame, missingParts, withAdditions, without } from '../values/context-parts.ts';
import type { SnapshotRecord } from '../values/record.ts';
import type { Fields } from '../values/storable.ts';
import type { MigratedChild } from './fit-children.ts';
import {
  CONVERTED_FIELDS,
  type ConvertedField,
  convertsContext,
  type Migration,
  migratedEvent,
  migratedValue,
} from './migration.ts';

// Migrates the app's values outside a machine's context. A migration may change its argument in place, so it gets a
// copy that shares nothing with other values.

/** Converts the input and the output of a snapshot in place. Returns the names of the fields that hold data. */
export function migrateValues(
  snapshot: SnapshotRecord,
  migrations: readonly Migration[],
  copyOf: (field: string) => unknown,
): readonly ConvertedField[] {
  const fields = snapshot as unknown as Fields;
  const isStored = {
    context: fields.context !== undefined,
    input: snapshot.status === 'active' && 'input' in fields,
    output: snapshot.status === 'done',
  };
  const stored = CONVERTED_FIELDS.filter((each) => isStored[each]);
  for (const field of stored)
    if (field !== 'context' && migrations.some((each) => each[field]))
      fields[field] = migratedValue(copyOf(field), field, migrations);
  return stored.filter((field) => fields[field] !== undefined && !isSame(fields[field], {}));
}

/** The converted event keeps its sender. */
export const migratedTimerEvent = (event: EventObject, migrations: readonly Migration[]): EventObject =>
  withSender(migratedEvent(event, migrations), senderOf(event), receivedAt(event));

/** Stands for the event that entered a state, which is not stored. It has every field and method, to some depth. */
function anyEvent(type: string, onRead: () => void, depth = 0): unknown {
  const inner = () => (depth < 8 ? anyEvent(type, onRead, depth + 1) : undefined);
  const get = (_: object, name: string | symbol) => {
    onRead();
    if (name === Symbol.toPrimitive) return () => 1;
    if (name === Symbol.iterator) return () => [inner()].values();
    return name === 'type' && depth === 0 ? type : inner();
  };
  const apply = (_: object, __: unknown, [first]: unknown[]) => {
    if (typeof first === 'function') first(inner(), inner());
    return inner();
  };
  return new Proxy(() => {}, { get, apply });
}

/**
 * Throws if a migration of a parent's context has outdated the input of a running child, or the context of a child
 * machine. The input is not replaced by a new one, because it may hold an idempotency key. It only gets the fields that
 * were added to an object of the context that it holds, and loses those in `drops`.
 * `contextAfter` applies migrations to the stored context.
 * Returns false if the input cannot be judged, because its function throws without the real event.
 */
export function fitInput(
  self: TreeActor,
  { id, storedId, invoke, migrations: own }: MigratedChild,
  migrations: readonly Migration[],
  contextAfter: (migrations: readonly Migration[]) => unknown,
): boolean {
  const { context, children, status, machine } = self._snapshot as AnyMachineSnapshot;
  const child = children[id]?.getSnapshot();
  const input = invoke?.definition.input;
  if (status !== 'active' || child?.status !== 'active' || typeof input !== 'function') return true;
  const field = 'input' in child ? 'input' : 'context';
  if (migrations.every((each, at) => !convertsContext(each) || own[at]?.[field])) return true;
  // The child matches the context that has had only the migrations which convert the child too.
  const before = unlessThrown(() => contextAfter(migrations.map((each, at) => (own[at]?.[field] ? each : {}))));
  const drops = migrations.flatMap((each) => each.drops ?? []);
  let readsEvent = false;
  let isJudged = false;
  // The function may assert the type of its event, or branch on it.
  for (const type of ['xstate.init', ...machine.events]) {
    const event = anyEvent(type, () => {
      readsEvent = true;
    });
    const inputOf = (each: unknown) => unlessThrown(() => [input({ context: each, event, self } as never)]);
    const results = [context, before, context].map(inputOf);
    const [fresh, old, again] = results.map((each) => each?.[0]);
    if (field === 'input' && !isJudged) {
      child.input = withAdditions(child.input, old, fresh);
      const declared = drops.length > 0 && inputOf(without(before, drops));
      if (declared && results[0]) child.input = withoutLost(child.input, old, declared[0], fresh);
    }
    isJudged ||= !!results[0];
    if (
      isOutdated(field, child[field], fresh, withAdditions(old, old, fresh), again) ||
      (readsEvent && readsChange(inputOf, Object(before), context))
    )
      throw new Error(describeInput(storedId, field));
    if (!readsEvent) return true;
  }
  return isJudged || isSame(withAdditions(before, before, context), context);
}

/** Removes from a stored input what the `old` one has, and both `declared` and `fresh` lack. */
function withoutLost(stored: unknown, old: unknown, declared: unknown, fresh: unknown): unknown {
  const lostIn = (input: unknown) => {
    const paths = new Set<string>();
    missingParts(old, input, (path) => paths.add(path.join('.')));
    return paths;
  };
  const gone = lostIn(fresh);
  const paths = [...lostIn(declared)].filter((path) => gone.has(path));
  return paths.length > 0 ? without(stored, paths) : stored;
}

export const describeInput = (id: string, field = 'input'): string =>
  `its actor "${id}" may run with an input from the old context; convert it with "${field}" in "actors" of each entry that has "context"`;

/** An input that needs its event cannot be computed again. Tells whether its function reads a converted field. */
function readsChange(inputOf: (context: unknown) => unknown, before: Fields, after: Fields): boolean {
  const hasChanged = (key: string) => !isSame(withAdditions(before[key], before[key], after[key]), after[key]);
  if (!Object.keys(before).some(hasChanged)) return false;
  const read: string[] = [];
  inputOf(new Proxy({ ...after }, { get: (own, key: string) => read.push(key) && own[key] }));
  return read.some(hasChanged);
}

/**
 * Whether a part of the `fresh` input is neither stored, nor follows from the `old` context.
 * Parts that vary, such as times, do not count.
 */
function isOutdated(field: ConvertedField, ...inputs: unknown[]): boolean {
  const [stored, fresh, old, again] = inputs;
  // A machine does not keep its input, so a renamed part cannot be compared with anything.
  if (field === 'context' && (old === undefined || Number.isNaN(old))) return false;
  if (fresh === undefined || typeof fresh === 'function' || isSame(fresh, stored) || isSame(fresh, old)) return false;
  if (!isPlainObject(fresh)) return isSame(fresh, again);
  return Object.keys(fresh).some((key) => isOutdated(field, ...inputs.map((each) => Object(each)[key])));
}
