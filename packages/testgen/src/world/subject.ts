import { type Chart, chartOf, SynodError } from '@synod/protocol';
import {
  type ActorTreeState,
  activeStates,
  checkOptions,
  eventWithCaller,
  invocationsOf,
  isMachine,
  type PureStepInput,
  snapshotOf,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { Payloads, PendingStimulus, SubjectState, TestSubject } from '../steps/subject.ts';
import type { ActorPath, Stimulus } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { splitGuardedInput } from '../values/guarded-input.ts';
import { MachineModel } from './model.ts';
import { runningDescendants } from './observe.ts';
import { arrivingTypeOf, describeKeptBack } from './only-after.ts';
import { typesTaken } from './unhandled.ts';
import { dueEventOf, isInTurn, isKeptBack, type LazySubjectState } from './world.ts';

/**
 * Wraps an XState v5 machine as a pure transition system with virtual time. Child machines run normally, and stand-ins
 * replace all other actors. Custom actions are recorded but not executed, unless they only mutate the context. For a
 * changed copy of a machine, pass the original's subject as the options: its source code names the classes of errors.
 */
export function createSubject(
  machine: AnyStateMachine,
  options: Partial<Pick<TestSubject, 'hosted' | 'machine'>> = {},
): TestSubject {
  checkOptions('createSubject', options, 'hosted machine');
  const { hosted = false, machine: original = machine } = options;
  return subjectOf(new MachineModel(machine, { hosted, original }));
}

const models = new WeakMap<TestSubject, MachineModel>();

/** Returns undefined for a subject that the user has built or changed. */
export const modelOf = (subject: TestSubject): MachineModel | undefined => models.get(subject);

const eventOrderOf = ({ firstEvents, onlyAfter, guards }: MachineModel['options'] = {}) => ({
  firstEvents,
  onlyAfter,
  guards,
});

/** Returns a subject whose runs follow `firstEvents`, `onlyAfter` and `guards` of the cases. */
export function withEventOrder(subject: TestSubject, payloads: Payloads): TestSubject {
  const order = eventOrderOf(asRecord(asRecord(payloads).options));
  const options = (order.firstEvents?.length || order.onlyAfter || order.guards) && modelOf(subject)?.options;
  if (order.onlyAfter && !options)
    throw new SynodError('PAYLOAD_INVALID', '"onlyAfter" needs a machine, or an unchanged result of createSubject.');
  return options ? subjectOf(new MachineModel(subject.machine, { ...options, ...order })) : subject;
}

/** Wraps a changed copy of a subject's machine. */
export function subjectLike(subject: TestSubject, copy: AnyStateMachine): TestSubject {
  const { hosted, machine: original } = subject;
  return subjectOf(new MachineModel(copy, { hosted, original, ...eventOrderOf(modelOf(subject)?.options) }));
}

function subjectOf(model: MachineModel): TestSubject {
  const inputOf = (stimulus: Stimulus) => ({ action: toPureStepInput(stimulus), guards: stimulus.guards });
  const variants: Pick<TestSubject, 'guardVariants' | 'inputVariants'> = {
    guardVariants: (world, stimulus) =>
      model
        .guardResults(world as LazySubjectState, inputOf(stimulus))
        .map((guards) => (guards ? { ...stimulus, guards } : stimulus)),
    inputVariants: (input) => model.inputVariants(input),
  };
  const subject: TestSubject = {
    machine: model.machine,
    hosted: model.hosted,
    charts: chartsOf(model.machine),
    start: (given) => {
      const { input, guards } = splitGuardedInput(given);
      return model.take(undefined, { action: { kind: 'start', input }, guards });
    },
    step: (world, stimulus) => {
      if (isInTurn(world, stimulus)) return model.take(world as LazySubjectState, inputOf(stimulus));
      const due = dueEventOf(world);
      if (due) throw new SynodError('EVENT_INVALID', `The cases say that ${due.type} comes first.`);
      throw new SynodError(
        'EVENT_INVALID',
        describeKeptBack(arrivingTypeOf(stimulus) as string, model.options.onlyAfter),
      );
    },
    ...(model.hasGuardStubs && variants),
    pending,
    accepts,
  };
  models.set(subject, model);
  return subject;
}

/** Like `toTestSubject`, but the machine runs as in an app, which is what properties describe. */
export function toAppSubject(given: AnyStateMachine | TestSubject): TestSubject {
  const subject = toTestSubject(given);
  const { machine, hosted } = subject;
  const own = hosted ? undefined : modelOf(subject)?.options;
  return own ? subjectOf(new MachineModel(machine, { appId: machine.id, ...eventOrderOf(own) })) : subject;
}

/** Wraps a machine with `createSubject`, unless it is already wrapped. */
export const toTestSubject = (machine: AnyStateMachine | TestSubject): TestSubject =>
  'charts' in machine && (machine.charts as ReadonlyMap<string, Chart>) instanceof Map
    ? (machine as TestSubject)
    : createSubject(machine as AnyStateMachine);

export function toPureStepInput(stimulus: Stimulus): Exclude<PureStepInput, { kind: 'fire' }> {
  if ('send' in stimulus)
    return { kind: 'send', event: eventWithCaller(stimulus), ...(stimulus.to && { path: stimulus.to }) };
  if ('wait' in stimulus) return { kind: 'wait', ms: stimulus.wait, lateMs: stimulus.late };
  if ('done' in stimulus) return { kind: 'done', path: stimulus.done, output: stimulus.output };
  if ('fail' in stimulus) return { kind: 'fail', path: stimulus.fail, error: stimulus.error };
  if ('relay' in stimulus) return { kind: 'relay', path: stimulus.relay, event: stimulus.event };
  return { kind: 'next', path: stimulus.next, value: stimulus.value };
}

/** Lists the next timer and the possible steps of each stand-in. */
function pending(world: SubjectState): readonly PendingStimulus[] {
  if (world.status !== 'active' || dueEventOf(world) !== undefined) return [];
  const found: PendingStimulus[] = [];
  const [next] = world.timers;
  if (next) found.push({ kind: 'wait', ms: next.dueMs });
  const { open } = world as LazySubjectState;
  for (const actor of world.actors) {
    if (actor.kind === 'machine') continue;
    if (actor.kind === 'callback' || actor.kind === 'events' || actor.kind === 'other')
      found.push({ kind: 'relay', actor });
    if (actor.kind === 'observable' || (actor.kind === 'other' && isWatched(open, actor.path)))
      found.push({ kind: 'next', actor });
    // Callbacks and reducers never finish by themselves.
    if (actor.kind !== 'callback' && actor.kind !== 'transition') found.push({ kind: 'done', actor });
    if (actor.kind !== 'transition') found.push({ kind: 'fail', actor });
  }
  return found;
}

const isWatched = (open: ActorTreeState, path: ActorPath): boolean =>
  [...open.actors.values()].some((actor) => actor.path === path && actor.ref.options.syncSnapshot === true);

/** Returns the event descriptors of the active states in document order, except XState's own (`xstate.*`). */
function accepts(world: SubjectState, actor: ActorPath = ''): readonly string[] {
  const { open } = world as LazySubjectState;
  const due = dueEventOf(world);
  if (due) return actor === '' ? [due.type] : [];
  const snapshot =
    actor === '' ? snapshotOf(open) : runningDescendants(open).find(({ path }) => path === actor)?.snapshot;
  return snapshot ? typesTaken(activeStates(snapshot)).filter((type) => !isKeptBack(world, type)) : [];
}

/** The charts of the machine and of those that it invokes, by path. */
function chartsOf(machine: AnyStateMachine): ReadonlyMap<ActorPath, Chart> {
  const charts = new Map<ActorPath, Chart>();
  const visit = (path: ActorPath, each: AnyStateMachine, around: readonly AnyStateMachine[]): void => {
    charts.set(path, chartOf(each));
    for (const { id, logic } of invocationsOf(each))
      if (isMachine(logic) && !around.includes(logic))
        visit(path === '' ? id : `${path}/${id}`, logic, [...around, logic]);
  };
  visit('', machine, [machine]);
  return charts;
}
