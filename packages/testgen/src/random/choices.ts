import { activeStates, snapshotOf, unlessThrown } from '@synod/statechart/internal';
import { stimuliFor, withGuardVariants } from '../explore/stimuli.ts';
import type { PayloadSource } from '../payloads/create.ts';
import { childEventTypesOf } from '../payloads/sent-events.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { eventlessTypesOf, hasEventless, typesUnhandled } from '../world/unhandled.ts';
import { dueEventOf, type LazySubjectState } from '../world/world.ts';

/** Maximum values to try per event, output or error. */
const VALUES = 8;

/** One possible next step. Calling it returns a stimulus for each candidate payload. */
export type StimulusChoice = () => readonly Stimulus[];

/** Lists the possible next steps in a deterministic order. */
export function stimulusChoices(
  subject: TestSubject,
  payloads: Payloads,
  world: SubjectState,
): readonly StimulusChoice[] {
  if (world.status !== 'active') return [];
  const types = subject.accepts(world).filter((type) => isOutside(subject, payloads, type));
  const choices = [...types, ...subject.pending(world)].map(
    (choice) => () =>
      withGuardVariants(subject, world, stimuliFor(payloads, world, VALUES, choice).flatMap(withShorterWait)),
  );
  if (!hasEventless(statesOf(world))) return choices;
  const unhandled = withGuardVariants(subject, world, unhandledEvents(subject, payloads, world));
  const effective = unhandled.filter((each) => !isIgnored(subject, world, each));
  return effective.length > 0 ? [...choices, () => effective] : choices;
}

const withShorterWait = (stimulus: Stimulus): readonly Stimulus[] =>
  'wait' in stimulus && stimulus.wait > 1 ? [stimulus, { wait: stimulus.wait - 1 }] : [stimulus];

/** An event that children send comes from outside only if the cases name it. */
export const isOutside = (subject: TestSubject, { options }: Partial<PayloadSource>, type: string) =>
  !childEventTypesOf(subject.machine).has(type) || options?.events?.[type] || options?.firstEvents?.includes(type);

const statesOf = (world: SubjectState) => activeStates(snapshotOf((world as LazySubjectState).open));

/** Lists the outside events for which the current state has no handler. */
export const unhandledEvents = (subject: TestSubject, payloads: Payloads, world: SubjectState): readonly Stimulus[] =>
  [...typesUnhandled(statesOf(world)), ...eventlessTypesOf(subject.machine)]
    .filter((type) => dueEventOf(world) === undefined && isOutside(subject, payloads, type))
    .flatMap((type) => stimuliFor(payloads, world, VALUES, type));

/** Whether an event leaves the state as it is, without an error. */
export const isIgnored = (subject: TestSubject, world: SubjectState, stimulus: Stimulus): boolean =>
  unlessThrown(() => subject.step(world, stimulus).world.key) === world.key;
