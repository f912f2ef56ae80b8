import { sendStepsOf } from '../steps/step.ts';
import type { ActorView, Payloads, PendingStimulus, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { distinctByValue, orderedKey } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { arrivingTypeOf } from '../world/only-after.ts';
import { toPureStepInput } from '../world/subject.ts';
import { dueEventOf, isKeptBack } from '../world/world.ts';
import { CHILD_FAILURE_EVENT_TYPE, type DirectChildEvents } from './direct.ts';

/** Receives the number of values available for an event type, or for an actor result such as `done pay`. */
export type ValueCountListener = (key: string, values: number) => void;

/** Lists the stimuli for one event type, timer or result of an actor. */
export const stimuliFor: typeof allStimuliFor = (payloads, world, limit, choice) =>
  allStimuliFor(payloads, world, limit, choice).filter((each) => !isKeptBack(world, arrivingTypeOf(each)));

function allStimuliFor(
  payloads: Payloads,
  world: SubjectState,
  limit: number,
  choice: string | PendingStimulus,
): readonly Stimulus[] {
  const to = dueEventOf(world)?.path;
  const child = to && world.actors.find(({ path }) => path === to);
  if (typeof choice === 'string')
    return child
      ? sendsToChild(payloads, world, limit, child, choice)
      : sendStepsOf(payloads, payloads.events(choice, world, limit), world);
  if (choice.kind === 'wait') return [{ wait: choice.ms }];
  const { kind, actor } = choice;
  return payloads.values(kind, actor, world, limit).map((value) => stimulusOf(kind, actor.path, value));
}

const sendsToChild = (payloads: Payloads, world: SubjectState, limit: number, child: ActorView, type: string) =>
  sendStepsOf(payloads, payloads.events(type, world, limit, child), child).map((step) => ({ ...step, to: child.path }));

/** Returns the stimuli that are possible in a state. */
export function possibleStimuli(
  subject: TestSubject,
  payloads: Payloads,
  world: SubjectState,
  limit: number,
  onCount?: ValueCountListener,
): readonly Stimulus[] {
  if (world.status !== 'active') return [];
  const types = subject.accepts(world);
  const all: Stimulus[] = [];
  for (const choice of [...types, ...subject.pending(world)]) {
    const stimuli = stimuliFor(payloads, world, limit, choice);
    if (typeof choice === 'string') onCount?.(choice, stimuli.length);
    else if (choice.kind !== 'wait') onCount?.(`${choice.kind} ${choice.actor.path}`, stimuli.length);
    for (const stimulus of stimuli) all.push(stimulus);
  }
  for (const actor of world.actors)
    if (actor.kind === 'transition')
      for (const value of payloads.states?.(actor, world, limit) ?? []) all.push({ next: actor.path, value });
  // A wildcard may expand to an event that also has its own handler.
  const mayRepeat = types.some((type) => type.endsWith('*'));
  return withGuardVariants(subject, world, mayRepeat ? distinctByValue(all, stimulusKey) : all);
}

/** Repeats each stimulus for all results of the guards that the app provides later. */
export const withGuardVariants = (
  { guardVariants }: TestSubject,
  world: SubjectState,
  stimuli: readonly Stimulus[],
): readonly Stimulus[] => (guardVariants ? stimuli.flatMap((stimulus) => guardVariants(world, stimulus)) : stimuli);

/** Returns the inputs to start with, each for all results of the guards that the app provides later. */
export const possibleInputs = (
  { inputVariants }: TestSubject,
  { inputs }: Pick<Payloads, 'inputs'>,
): readonly unknown[] => (inputVariants ? inputs.flatMap((input) => inputVariants(input)) : inputs);

/** Returns the events and failures to apply directly to the running child machines. */
export function directStimuliOf(
  subject: TestSubject,
  payloads: Payloads,
  world: SubjectState,
  limit: number,
  direct: DirectChildEvents,
): readonly Stimulus[] {
  if (direct.size === 0) return [];
  return world.actors.flatMap((actor) => {
    const to = actor.path;
    const wanted = direct.get(to);
    if (!wanted || actor.kind !== 'machine') return [];
    const types = subject.accepts(world, to).filter((type) => wanted.has(type));
    const errors = wanted.has(CHILD_FAILURE_EVENT_TYPE) ? payloads.values('fail', actor, world, limit) : [];
    return withGuardVariants(subject, world, [
      ...types.flatMap((type) => sendsToChild(payloads, world, limit, actor, type)),
      ...errors.map((error) => stimulusOf('fail', to, error)),
    ]);
  });
}

/** Returns a key that two stimuli share if their values are equal, including the order of entries. */
export function stimulusKey(stimulus: Stimulus): string {
  if (Object.keys(stimulus).length > 1) return keyOfFields(stimulus);
  if ('wait' in stimulus) return `wait:${orderedKey(stimulus.wait)}`;
  // Each state has its own stimuli, but many share their events.
  return 'send' in stimulus ? keyOfEvent(stimulus.send) : keyOfFields(stimulus);
}

const keyOfEvent = memoizeWeak((send: object) => `send:${orderedKey(send)}`);

const keyOfFields = memoizeWeak((stimulus: object): string =>
  Object.entries(stimulus)
    .map(([field, value]) => `${field}:${orderedKey(value)}`)
    .join(),
);

export function keyWithoutPayload(stimulus: Stimulus): string {
  const step = toPureStepInput(stimulus);
  return `${step.kind} ${'path' in step ? step.path : ''} ${'event' in step ? step.event.type : ''}`;
}

/** Names a stimulus without its payload. */
export function stimulusKind(stimulus: Stimulus, { timers: [next] }: SubjectState): string {
  if ('send' in stimulus) return stimulus.send.type;
  if ('wait' in stimulus) return stimulus.wait + 1 === next?.dueMs ? 'wait until just before a timer' : 'wait';
  return toPureStepInput(stimulus).kind;
}

/** Builds the stimulus for an actor's output, error, event or next value. */
export function stimulusOf(kind: Exclude<PendingStimulus['kind'], 'wait'>, path: string, value: unknown): Stimulus {
  if (kind === 'done') return value === undefined ? { done: path } : { done: path, output: value };
  if (kind === 'fail') return value === undefined ? { fail: path } : { fail: path, error: value };
  return kind === 'relay' ? { relay: path, event: value as { readonly type: string } } : { next: path, value };
}
