import { isMachine } from '@synod/statechart/internal';
import {
  type ActorRecord,
  convertsContext,
  describeRenaming,
  fieldPathsOf,
  gainedFieldsIn,
  hasFieldAt,
  leftFieldsIn,
  type RestoreResult,
  StorageDecoder,
  UnconvertedError,
  withDefaults,
  withoutPaths,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine } from 'xstate';
import type { InitialFields } from './generated.ts';
import { describeReachedRenaming, type ReachedChanges } from './reached-fields.ts';

/** A restored context lacks a field that the new machine always has. */
export class LackingFieldError extends Error {}

/** Throws if a context lacks a field that each given input sets, and has one that none sets. */
function checkSpread(context: object, real: InitialFields['real']): void {
  const isAlwaysSet = (field: string) => real.every((each) => each[field] !== undefined);
  const lacking = Object.keys(real[0] ?? {}).filter((field) => !(field in context) && isAlwaysSet(field));
  const other = Object.keys(context).filter((field) => !real.some((each) => field in each));
  if (lacking.length > 0 && other.length > 0)
    throw new LackingFieldError(
      `its context lacks ${lacking.join(', ')}, which may be the new name of ${other.join(', ')}; add that in "context", or give an input without it`,
    );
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
  fieldsOf: (machine: AnyStateMachine) => InitialFields,
  changes: ReachedChanges,
): string[] {
  const visit = (before: unknown, stored: ActorRecord['snapshot'], path: readonly string[]): string[] => {
    const actor = restored.actorAt(path) as AnyActorRef | undefined;
    const { machine, context, status } = actor?.getSnapshot() ?? {};
    if (!machine || !isMachine(before)) return [];
    const inChildren = Object.entries(stored.children).flatMap(([id, { src, snapshot }]) =>
      visit(before.implementations.actors[src], snapshot, [...path, id]),
    );
    const { sample, varying, isOpen, real } = fieldsOf(machine);
    if (isOpen && path.length === 0) checkSpread(context, real);
    const migrations = restored.migrationsAt(path);
    const former = fieldsOf(before).sample ?? {};
    const formerFields = fieldPathsOf(former);
    const added = restored.addedFieldsAt(path);
    const unfilled = withoutPaths(context, [...added, ...restored.defaultsAt(path)]);
    const original = new StorageDecoder(true).value(stored.context, path);
    // A generated input may leave a field undefined. Only a conversion needs its value.
    const filled = migrations.some(convertsContext)
      ? original
      : withDefaults(original, Object.fromEntries(Object.keys(former).map((field) => [field, null])));
    const left = leftFieldsIn(filled, formerFields, sample);
    const gained = gainedFieldsIn(unfilled, formerFields, fieldPathsOf(sample));
    const renaming =
      describeRenaming({ stored: original, migrations, left, ...gained }) ??
      describeReachedRenaming(changes.get(path.length > 0 ? `${actor?.src}` : ''), original, unfilled, migrations);
    if (renaming && (path.length === 0 || status === 'active'))
      throw new UnconvertedError(`in ${path.length > 0 ? `"${actor?.src}"` : 'the machine'}, ${renaming}`);
    const guessed = typeof machine.config.context === 'function' ? added.filter((each) => varying.includes(each)) : [];
    if (guessed.length > 0)
      throw new LackingFieldError(
        `its context lacks ${guessed.join(', ')}, which depends on the input; add that in "context"`,
      );
    // A record without the names gets no nested fields.
    const nested = gained.unset.filter((field) => hasFieldAt(context, field) === false);
    if (typeof machine.config.context === 'object' && nested.length > 0)
      throw new LackingFieldError(`its context lacks ${nested.join(', ')}; add that in "context"`);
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
