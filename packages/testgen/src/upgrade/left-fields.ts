import { isMachine } from '@synod/statechart/internal';
import {
  type ActorRecord,
  convertsContext,
  describeRenaming,
  fieldPathsOf,
  hasFieldAt,
  type RestoreResult,
  UnconvertedError,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine } from 'xstate';
import type { InitialFields } from './generated.ts';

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
 * also where a restore cannot see that: in a record without the names, or behind a function that needs a real input.
 */
export function leftFieldsOf(
  record: ActorRecord,
  restored: RestoreResult,
  old: AnyStateMachine,
  fieldsOf: (machine: AnyStateMachine) => InitialFields,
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
    if (!sample) return inChildren;
    const migrations = restored.migrationsAt(path);
    const former = fieldsOf(before).sample ?? {};
    const added = restored.addedFieldsAt(path);
    const unfilled = Object.fromEntries(Object.entries(context).filter(([field]) => !added.includes(field)));
    const renaming = describeRenaming({
      before: fieldPathsOf(former),
      had: (field) => hasFieldAt(stored.context, field) === true,
      initial: sample,
      migrations,
      has: (field) => hasFieldAt(unfilled, field),
    });
    if (renaming && (path.length === 0 || status === 'active'))
      throw new UnconvertedError(`in ${path.length > 0 ? `"${actor?.src}"` : 'the machine'}, ${renaming}`);
    const guessed = typeof machine.config.context === 'function' ? added.filter((each) => varying.includes(each)) : [];
    if (guessed.length > 0)
      throw new LackingFieldError(
        `its context lacks ${guessed.join(', ')}, which depends on the input; add that in "context"`,
      );
    // A conversion may copy a field and keep the old one.
    if (isOpen || migrations.some(convertsContext)) return inChildren;
    const owner = path.length > 0 ? ` of "${actor?.src}"` : '';
    return Object.keys(former)
      .filter((field) => !(field in sample) && context[field] !== undefined)
      .map((field) => `the context field "${field}"${owner}, which the new machine lacks`)
      .concat(inChildren);
  };
  return visit(old, record.snapshot, []);
}
