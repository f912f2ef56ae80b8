import type { PayloadSource } from '../payloads/create.ts';
import { childEventTypesOf } from '../payloads/sent-events.ts';
import { stimulusOf, withGuardVariants } from '../search/stimuli.ts';
import type { Payloads, SubjectState, TestSubject } from '../subject.ts';
import type { Stimulus } from '../test-case.ts';
import { toPureStepInput } from '../world/subject.ts';

/** Maximum values to try per event, output or error. */
const VALUES = 8;

/** One possible next step. Calling it returns a stimulus for each candidate payload. */
export type StimulusChoice = () => readonly Stimulus[];

/** Lists the possible next steps in a deterministic order. An event that children send comes from outside only if it has cases. */
export function stimulusChoices(
  subject: TestSubject,
  payloads: Payloads,
  world: SubjectState,
): readonly StimulusChoice[] {
  if (world.status !== 'active') return [];
  const isOutside = (type: string) =>
    !childEventTypesOf(subject.machine).has(type) || (payloads as PayloadSource).options?.events?.[type];
  const sends = subject
    .accepts(world)
    .filter(isOutside)
    .map(
      (type): StimulusChoice =>
        () =>
          payloads.events(type, world, VALUES).map((send) => ({ send })),
    );
  const others = subject.pending(world).map((pending): StimulusChoice => {
    if (pending.kind === 'wait')
      return () => (pending.ms > 1 ? [{ wait: pending.ms }, { wait: pending.ms - 1 }] : [{ wait: pending.ms }]);
    const { kind, actor } = pending;
    return () => payloads.values(kind, actor, world, VALUES).map((value) => stimulusOf(kind, actor.path, value));
  });
  return [...sends, ...others].map((choice) => () => withGuardVariants(subject, world, choice()));
}

/** Whether a stimulus is possible: the machine must be active, and the addressed actor must be running. */
export function isStimulusPossible(world: SubjectState, stimulus: Stimulus): boolean {
  const given = toPureStepInput(stimulus);
  return world.status === 'active' && (!('path' in given) || world.actors.some(({ path }) => path === given.path));
}
