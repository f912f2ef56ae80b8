import { isSynodError } from '@synod/protocol';
import type { PayloadSource } from '../payloads/create.ts';
import { inferEventModel, inferInputModel } from '../payloads/infer/model.ts';
import { ACTOR_RESULT_EVENTS, entryForActor, schemasOf } from '../payloads/options.ts';
import type { ThrownError } from '../search/notes.ts';
import type { TestSubject } from '../steps/subject.ts';
import { toPureStepInput } from '../world/subject.ts';
import { runOf } from '../world/try-step.ts';

/** Returns the keys of `cases` for the values of a run that the machine reads, and that have no cases or schema. */
export function inventedCasesOf(
  subject: TestSubject,
  { options = {} }: Pick<PayloadSource, 'options'>,
  { input, stimuli }: Omit<ThrownError, 'error'>,
): readonly string[] {
  const { machine } = subject;
  const schemas = schemasOf(machine, options.schemas);
  const isRead = (type: string, at: readonly string[]) =>
    inferEventModel(machine, type, at, undefined).fields.length > 0;
  const actors = [...runOf(subject, input, stimuli)].flatMap((taken) =>
    isSynodError(taken) ? [] : taken.world.actors,
  );
  const ofSteps = stimuli.map(toPureStepInput).flatMap((step) => {
    if (step.kind === 'wait') return [];
    const { kind, path = '' } = step;
    const id = path.split('/').at(-1) ?? path;
    const src = actors.find((actor) => actor.path === path)?.src ?? id;
    if ([options, schemas].some((given) => entryForActor(given.actors, [path, id, src], kind))) return [];
    if ('event' in step) {
      const { type } = step.event;
      return (options.events?.[type] ?? schemas.events?.[type]) || !isRead(type, []) ? [] : `events["${type}"]`;
    }
    const { event, at } = ACTOR_RESULT_EVENTS[step.kind];
    return isRead(event + id, at) ? `actors["${src.startsWith('xstate.') ? id : src}"].${kind}` : [];
  });
  const hasInput = !(options.inputs ?? schemas.input) && inferInputModel(machine).fields.length > 0;
  return [...new Set([...(hasInput ? ['inputs'] : []), ...ofSteps])];
}
