import { isMachine } from '@synod/statechart/internal';
import {
  type ActorRecord,
  convertsContext,
  describeRenaming,
  gainedFieldsIn,
  leftFieldsIn,
  type RestoreResult,
  StorageDecoder,
  UnconvertedError,
  withDefaults,
  withoutPaths,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine } from 'xstate';
import { FieldIndex } from './field-paths.ts';
import { readOnlyBy } from './input-reads.ts';
import { LackingFieldError } from './lacking-fields.ts';
import { describeMisread } from './misread-fields.ts';
import type { NewContexts } from './new-contexts.ts';
import { describeReachedRenaming, type ReachedChanges } from './reached-fields.ts';

/**
 * Throws if the object at `owner` lacks a field that each given input sets, and has one that none sets.
 * The inputs may have the old form, so a path that a migration has `removed` does not count.
 */
function checkSpread(context: object, owner: string, contexts: NewContexts['real'], removed: readonly string[]): void {
  const real = new FieldIndex(contexts).objects.get(owner) ?? [];
  const isAlwaysSet = (field: string) =>
    !removed.includes(owner + field) && real.every((each) => each[field] !== undefined);
  for (const own of new FieldIndex([context]).objects.get(owner) ?? []) {
    const lacking = Object.keys(real[0] ?? {}).filter((field) => !(field in own) && isAlwaysSet(field));
    const other = Object.keys(own).filter((field) => !real.some((each) => field in each));
    if (lacking.length > 0 && other.length > 0)
      throw new LackingFieldError(
        'its context',
        lacking.map((field) => owner + field),
        `, which each of the inputs has, and has ${other.map((field) => owner + field).join(', ')}, which none has`,
        ' if it is the new name, or else give an input without it',
      );
  }
}

/**
 * Describes the stored context fields that only the `old` machine begins with. Throws if one may have been renamed,
 * also where a restore cannot see that: in a record without the names, behind a function that needs a real input, or
 * among the `changes` of the fields that steps set.
 */
export function leftFieldsOf(
  record: ActorRecord,
  restored: RestoreResult,
  old: AnyStateMachine,
  fieldsOf: (machine: AnyStateMachine) => NewContexts,
  changes: ReachedChanges,
): string[] {
  const visit = (before: unknown, stored: ActorRecord['snapshot'], path: readonly string[]): string[] => {
    const actor = restored.actorAt(path) as AnyActorRef | undefined;
    const { machine, context, status } = actor?.getSnapshot() ?? {};
    if (!machine || !isMachine(before)) return [];
    const inChildren = Object.entries(stored.children).flatMap(([id, { src, snapshot }]) =>
      visit(before.implementations.actors[src], snapshot, [...path, id]),
    );
    const own = fieldsOf(machine);
    const { sample } = own;
    const isOpen = own.isOpenAt('');
    const migrations = restored.migrationsAt(path);
    const former = fieldsOf(before).sample ?? {};
    const formerFields = fieldsOf(before).samplePaths;
    const added = restored.addedFieldsAt(path);
    const unfilled = withoutPaths(context, [...added, ...restored.defaultsAt(path)]);
    const original = new StorageDecoder(true).value(stored.context, path);
    const removed = [...new FieldIndex([original]).paths, ...migrations.flatMap(({ drops = [] }) => drops)];
    for (const owner of path.length === 0 ? own.spreads : []) checkSpread(context, owner, own.real, removed);
    // A generated input may leave a field undefined. Only a conversion needs its value.
    const filled = migrations.some(convertsContext)
      ? original
      : withDefaults(original, Object.fromEntries(Object.keys(former).map((field) => [field, null])));
    const hasGone = (field: string) => !own.mayTakeOver(field, fieldsOf(before));
    const left = leftFieldsIn(filled, formerFields, sample).filter(hasGone);
    const gained = gainedFieldsIn(unfilled, formerFields, own.samplePaths);
    const declared = own.declared.union(fieldsOf(before).declared);
    const reached = changes.get(path.length > 0 ? `${actor?.src}` : '');
    // The inputs may not lead both machines into the branch that keeps a field of the input.
    const unread = readOnlyBy(before, machine).filter((key) => !own.all.paths.has(key) && hasGone(key));
    const byReads = {
      left: leftFieldsIn(original, unread, {}),
      ...gainedFieldsIn(unfilled, [], readOnlyBy(machine, before)),
    };
    const renaming =
      describeMisread(original, migrations, reached?.former) ??
      describeRenaming({ stored: original, migrations, left, ...gained }) ??
      describeRenaming({ stored: original, migrations, ...byReads }) ??
      describeReachedRenaming(
        reached?.changes.filter(({ gone }) => hasGone(gone)),
        original,
        unfilled,
        migrations,
        declared,
      );
    if (renaming && (path.length === 0 || status === 'active'))
      throw new UnconvertedError(`in ${path.length > 0 ? `"${actor?.src}"` : 'the machine'}, ${renaming}`);
    const guessed = typeof machine.config.context === 'function' ? added.filter((each) => own.isVarying(each)) : [];
    if (guessed.length > 0) throw new LackingFieldError('its context', guessed, ', which depends on the input');
    // A conversion may copy a field and keep the old one.
    if (!sample || isOpen || migrations.some(convertsContext)) return inChildren;
    const owner = path.length > 0 ? ` of "${actor?.src}"` : '';
    return Object.keys(former)
      .filter((field) => !(field in sample) && context[field] !== undefined)
      .map((field) => `the context field "${field}"${owner}, which the new machine lacks`)
      .concat(inChildren);
  };
  return visit(old, record.snapshot, []);
}
