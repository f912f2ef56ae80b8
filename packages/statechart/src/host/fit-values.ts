import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { receivedAt, senderOf, withSender } from '../sender.ts';
import type { MigratedChild } from './fit-children.ts';
import type { InternalActor } from './internals.ts';
import { CONVERTED_FIELDS, type ConvertedField, type Migration, migratedEvent, migratedValue } from './migration.ts';
import type { SnapshotRecord } from './record.ts';
import { type Fields, isActor } from './storable.ts';
import { itemsOf } from './traits.ts';

// Migrates the app's values outside a machine's context. A migration may change its argument in place, so it gets a
// copy that shares nothing with other values.

/** Converts the fields of a snapshot in place. Returns the names of those that hold data. */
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
  for (const field of stored) {
    // `migrateContext` converts the context of a machine.
    if (field === 'context' && snapshot.children) continue;
    if (migrations.some((each) => each[field])) fields[field] = migratedValue(copyOf(field), field, migrations);
  }
  return stored.filter((field) => fields[field] !== undefined && !isSame(fields[field], {}));
}

/** The converted event keeps its sender. */
export const migratedTimerEvent = (event: EventObject, migrations: readonly Migration[]): EventObject =>
  withSender(migratedEvent(event, migrations), senderOf(event), receivedAt(event), 'from' in event);

/**
 * Throws if a migration of a parent's context has outdated the input of a running child, or the context of a child
 * machine.
 * The input is not replaced by a new one, because it may hold an idempotency key.
 * `contextAfter` applies migrations to the stored context.
 */
export function checkInput(
  self: InternalActor,
  { id, storedId, invoke, migrations: own }: MigratedChild,
  migrations: readonly Migration[],
  contextAfter: (migrations: readonly Migration[]) => unknown,
): void {
  const { context, children, status } = self._snapshot as AnyMachineSnapshot;
  const [child, input] = [children[id]?.getSnapshot(), invoke?.definition.input];
  if (status !== 'active' || child?.status !== 'active' || typeof input !== 'function') return;
  const field = 'input' in child ? 'input' : 'context';
  if (migrations.every((each, at) => !each.context || own[at]?.[field])) return;
  // The child matches the context that has had only the migrations which convert the child too.
  const before = unlessThrown(() => contextAfter(migrations.filter((_, at) => own[at]?.[field])));
  let readsEvent = false;
  const get = (_: object, name: string | symbol) => {
    readsEvent = true;
    return name === 'type' ? 'xstate.init' : undefined;
  };
  const event = new Proxy({ type: 'xstate.init' }, { get });
  const [fresh, old, again] = [context, before, context].map((each) =>
    unlessThrown(() => input({ context: each, event, self: self as never })),
  );
  if (
    isOutdated(field, child[field], fresh, old, again) ||
    (readsEvent && mayUseChange(String(input), Object(before), context))
  )
    throw new Error(
      `its actor "${storedId}" may run with an input from the old context; convert it with "${field}" in "actors" of each entry that has "context"`,
    );
}

/**
 * An input that needs its event cannot be computed again.
 * Tells whether its function names a converted field, or may hide one.
 */
function mayUseChange(source: string, before: Fields, after: Fields): boolean {
  const changed = Object.keys({ ...before, ...after }).filter((key) => !isSame(before[key], after[key]));
  if (!changed.some((key) => key in before)) return false;
  const words = source.split(/[^\w$]+/);
  const isOpaque = !words.includes('event') || /\bcontext\b.*\bcontext\b(?!\??\.)/s.test(source);
  return isOpaque || changed.some((key) => words.includes(key));
}

/**
 * Whether a part of the `fresh` input is neither stored, nor follows from the `old` context.
 * Parts that vary, such as times, do not count.
 */
function isOutdated(field: ConvertedField, ...inputs: unknown[]): boolean {
  const [stored, fresh, old, again] = inputs;
  // A machine does not keep its input, so a renamed part cannot be compared with anything.
  if (field === 'context' && (old === undefined || Number.isNaN(old))) return false;
  if (fresh === undefined || isSame(fresh, stored) || isSame(fresh, old)) return false;
  if (fresh?.constructor !== Object) return isSame(fresh, again);
  return Object.keys(fresh).some((key) => isOutdated(field, ...inputs.map((each) => Object(each)[key])));
}

function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b || isActor(a)) return Object.is(a, b);
  if (a instanceof Date) return b instanceof Date && Object.is(+a, +b);
  const [left, right] = [a, b].map((each) => Object(each instanceof Map || each instanceof Set ? itemsOf(each) : each));
  return Object.keys({ ...left, ...right }).every((key) => isSame(left[key], right[key]));
}
