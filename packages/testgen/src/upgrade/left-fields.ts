import { isMachine } from '@synod/statechart/internal';
import { type ActorRecord, convertsContext, type RestoreResult } from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine } from 'xstate';
import type { InitialFields } from './generated.ts';

/** Describes the stored context fields that only the `old` machine begins with. They may have been renamed. */
export function leftFieldsOf(
  record: ActorRecord,
  restored: RestoreResult,
  old: AnyStateMachine,
  fieldsOf: (machine: AnyStateMachine) => InitialFields,
): string[] {
  // A conversion may copy a field and keep the old one. A forgotten conversion leaves the new field to the restore.
  const hasAddedField = restored.added.some((each) => each.startsWith('the context field'));
  const visit = (before: unknown, stored: ActorRecord['snapshot'], path: readonly string[]): string[] => {
    const actor = restored.actorAt(path) as AnyActorRef | undefined;
    const { machine, context } = actor?.getSnapshot() ?? {};
    if (!machine || !isMachine(before)) return [];
    const inChildren = Object.entries(stored.children).flatMap(([id, { src, snapshot }]) =>
      visit(before.implementations.actors[src], snapshot, [...path, id]),
    );
    const { names, isOpen } = fieldsOf(machine);
    if (!names || isOpen || (restored.migrationsAt(path).some(convertsContext) && !hasAddedField)) return inChildren;
    const owner = path.length > 0 ? ` of "${actor?.src}"` : '';
    return (fieldsOf(before).names ?? [])
      .filter((field) => !names.includes(field) && context[field] !== undefined)
      .map((field) => `the context field "${field}"${owner}, which the new machine lacks`)
      .concat(inChildren);
  };
  return visit(old, record.snapshot, []);
}
