import { canonical } from '@synod/protocol/internal';
import type { EventObject } from 'xstate';
import type { Payloads, PendingStimulus, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { structuralKey } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { CHILD_FAILURE_EVENT_TYPE, type DirectChildEvents } from './direct.ts';

/** Receives the number of values available for an event type, or for an actor result such as `done pay`. */
export type ValueCountListener = (key: string, values: number) => void;

/** Returns the distinct stimuli that are possible in a state. */
export function possibleStimuli(
  subject: TestSubject,
  payloads: Payloads,
  world: SubjectState,
  limit: number,
  onCount: ValueCountListener = () => {},
): readonly Stimulus[] {
  const lists: StimulusList[] = [];
  for (const type of subject.accepts(world)) {
    const events = payloads.events(type, world, limit);
    onCount(type, events.length);
    lists.push(stimulusListOf(events, type, (send) => ({ send }), type));
  }
  for (const pending of subject.pending(world)) {
    if (pending.kind === 'wait') {
      lists.push(waitOf(pending.ms));
      continue;
    }
    const { kind, actor } = pending;
    const values = payloads.values(kind, actor, world, limit);
    const key = `${kind} ${actor.path}`;
    onCount(key, values.length);
    lists.push(stimulusListOf(values, key, (value) => stimulusOf(kind, actor.path, value)));
  }
  for (const actor of world.actors) {
    const states = actor.kind === 'transition' && payloads.states?.(actor, world, limit);
    if (states)
      lists.push(stimulusListOf(states, `next ${actor.path}`, (value) => stimulusOf('next', actor.path, value)));
  }
  // A wildcard may expand to an event that is also in another list.
  const all = lists.every(({ isApart }) => isApart) ? lists.flatMap(({ stimuli }) => stimuli) : distinct(lists);
  return withGuardVariants(subject, world, all);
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
    return [
      ...types.map((type) =>
        stimulusListOf(payloads.events(type, world, limit, actor), `to ${to}`, (send) => ({ send, to })),
      ),
      stimulusListOf(errors, `fail ${to}`, (error) => stimulusOf('fail', to, error)),
    ].flatMap(({ stimuli }) => withGuardVariants(subject, world, stimuli));
  });
}

/** Distinct stimuli of one kind. */
interface StimulusList {
  readonly stimuli: readonly Stimulus[];
  /** Whether this list cannot overlap with any other. */
  readonly isApart: boolean;
}

/** Caches stimuli by value list and key, because many states use the same values. */
const offers = new WeakMap<readonly unknown[], Map<string, StimulusList>>();

function stimulusListOf<T>(
  values: readonly T[],
  key: string,
  make: (value: T) => Stimulus,
  type?: string,
): StimulusList {
  let known = offers.get(values);
  if (!known) {
    known = new Map();
    offers.set(values, known);
  }
  let found = known.get(key);
  if (!found) {
    const isApart = type === undefined || values.every((event) => (event as unknown as EventObject).type === type);
    found = { stimuli: distinct([{ stimuli: values.map((value) => once(value, key, make)) }]), isApart };
    known.set(key, found);
  }
  return found;
}

const stimuliWith = memoizeWeak((_: object) => new Map<string, Stimulus>());

/** Reuses one stimulus per value, because many lists share values and serialising them is slow. */
function once<T>(value: T, key: string, make: (value: T) => Stimulus): Stimulus {
  if (typeof value !== 'object' || value === null) return make(value);
  const known = stimuliWith(value);
  const stimulus = known.get(key) ?? make(value);
  known.set(key, stimulus);
  return stimulus;
}

const waits = new Map<number, StimulusList>();
/** The maximum number of cached `wait` stimuli. */
const MAX_WAITS = 1_000;

function waitOf(ms: number): StimulusList {
  let found = waits.get(ms);
  if (!found) {
    found = { stimuli: [{ wait: ms }], isApart: true };
    if (waits.size < MAX_WAITS) waits.set(ms, found);
  }
  return found;
}

function distinct(lists: readonly Pick<StimulusList, 'stimuli'>[]): readonly Stimulus[] {
  const found = new Map<string, Stimulus>();
  for (const { stimuli } of lists)
    for (const stimulus of stimuli) if (!found.has(stimulusKey(stimulus))) found.set(stimulusKey(stimulus), stimulus);
  return [...found.values()];
}

/** Returns a key that two stimuli share exactly when they are equal by value. */
export const stimulusKey = memoizeWeak(
  (stimulus: Stimulus): string => canonical(stimulus) + ('fail' in stimulus ? structuralKey(stimulus.error) : ''),
);

/** Builds the stimulus for an actor's output, error, event or next value. */
export function stimulusOf(kind: Exclude<PendingStimulus['kind'], 'wait'>, path: string, value: unknown): Stimulus {
  switch (kind) {
    case 'done':
      return value === undefined ? { done: path } : { done: path, output: value };
    case 'fail':
      return value === undefined ? { fail: path } : { fail: path, error: value };
    case 'relay':
      return { relay: path, event: value as { readonly type: string } };
    case 'next':
      return { next: path, value };
  }
}
