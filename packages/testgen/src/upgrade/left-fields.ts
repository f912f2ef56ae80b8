import { isMachine } from '@synod/statechart/internal';
import {
  type ActorRecord,
  convertsContext,
  describeRenaming,
  type RestoreResult,
  UnconvertedError,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine } from 'xstate';
import type { InitialFields } from './generated.ts';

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
    const { names, isOpen } = fieldsOf(machine);
    if (!names || isOpen) return inChildren;
    const migrations = restored.migrationsAt(path);
    const former = fieldsOf(before).names ?? [];
    const lacks = (field: string) => !(field in context) || restored.addedFieldsAt(path).includes(field);
    const renaming = describeRenaming({ before: former, after: names, migrations, lacks });
    if (renaming && (path.length === 0 || status === 'active'))
      throw new UnconvertedError(`in ${path.length > 0 ? `"${actor?.src}"` : 'the machine'}, ${renaming}`);
    // A conversion may copy a field and keep the old one.
    if (migrations.some(convertsContext)) return inChildren;
    const owner = path.length > 0 ? ` of "${actor?.src}"` : '';
    return former
      .filter((field) => !names.includes(field) && context[field] !== undefined)
      .map((field) => `the context field "${field}"${owner}, which the new machine lacks`)
      .concat(inChildren);
  };
  return visit(old, record.snapshot, []);
}
