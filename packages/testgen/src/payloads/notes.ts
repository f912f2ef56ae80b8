import { actorTitle, invocationsOf, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { inferEventModel, inferInputModel, type PayloadModel } from './infer/model.ts';
import { ACTOR_RESULT_EVENTS, entryForActor, type MachineSchemas, type PayloadOptions } from './options.ts';
import { ERROR_SHAPE, isUnknownAt, type TypeShape } from './types/shape.ts';

/** Describes the values that had to be inferred, each with advice on how to supply them. */
export function inferenceNotes(machine: AnyStateMachine, options: PayloadOptions, schemas: MachineSchemas): string[] {
  const notes: string[] = [];
  const { types } = options;
  const add = (what: string, model: PayloadModel, remedy: string, type: TypeShape | undefined): void => {
    const inferred = model.fields.filter(({ path }) => !type || isUnknownAt(type, path));
    if (inferred.length === 0) return;
    const names = inferred.map(({ path }) => path.join('.').replaceAll('.*', '[]') || 'its value').sort();
    notes.push(
      `${what}: values of ${names.join(', ')} were inferred from the machine's functions; give cases or a schema as ${remedy}.`,
    );
  };
  if (options.inputs === undefined && schemas.input === undefined)
    add('The input', inferInputModel(machine), '"inputs"', types?.input);
  const family = machineAndDescendants(machine);
  const taken = [...new Set(family.flatMap(eventDescriptorsOf))].filter((type) => !type.startsWith('xstate.'));
  for (const type of taken) {
    if (options.events?.[type] !== undefined || schemas.events?.[type] !== undefined) continue;
    add(`Event "${type}"`, inferEventModel(machine, type, [], undefined), `events["${type}"]`, types?.events.get(type));
  }
  for (const { id, src } of family.flatMap(invocationsOf))
    for (const kind of ['done', 'fail'] as const) {
      if ([options, schemas].some(({ actors }) => entryForActor(actors, [id, src], kind))) continue;
      const { event, at } = ACTOR_RESULT_EVENTS[kind];
      const model = inferEventModel(machine, `${event}${id}`, at, undefined);
      const type = kind === 'done' ? (types?.actors.get(id) ?? types?.actors.get(src))?.done : types && ERROR_SHAPE;
      add(`The ${at[0]} of "${actorTitle(id)}"`, model, `actors["${id}"].${kind}`, type);
    }
  return [...new Set([...(types?.notes ?? []), ...notes])];
}
