// Describes steps and their outcomes for the page.
import {
  activeLeaves,
  activeStates,
  formatDelay,
  type ShownStep,
  type StepSample,
  shortStateName,
  stateLabel,
  transitionsByRef,
  valuePathText,
  valuesReadBy,
} from '@synod/inspector/internal';
import type { Chart } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { isMachine, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import {
  type App,
  type AppState,
  type AppStep,
  type AppTransition,
  actorsIn,
  actorTitle,
  describeStep,
  differingFields,
  type OutsideStep,
  titleOfActor,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { decidingPartsOf, type GuardPart } from './guard-parts.ts';
import { isLikePromise, shownChartOf } from './shown-chart.ts';
import type { PageValues } from './values.ts';

type Actor = ReturnType<typeof actorsIn>[number];
export type GuardCall = Parameters<NonNullable<App['main']['onDecision']>>[0];
type Outcome = Pick<ShownStep, 'outcome' | 'summary'>;

/** A machine that runs in a state. */
export interface RunningMachine {
  readonly id: string;
  readonly name: string;
  readonly actor: Actor;
  readonly chart: Chart;
}

/** The forecast of a step that changes neither a state nor a context. */
export const NO_CHANGE = 'stays in this state';

const MAX_FAILURE_LENGTH = 100;
const MAX_READS = 3;
const MAX_VALUE_LENGTH = 40;

export const machineIdOf = (member: string, path: string): string => `${member}:${path}`;

/** Names an actor by its id, or by its path if another has that id. With a generated id, it has its logic's name. */
function nameOf(actor: Actor, all: readonly Actor[]): string {
  const { id } = actor.ref;
  if (actorTitle(id) !== id) return titleOfActor(actor);
  const isShared = all.some(({ ref, path }) => ref.id === id && path !== actor.path);
  return isShared ? actor.path.split('/').map(actorTitle).join('/') : id;
}

/** Lists the running machines, each root before its children. */
export const machinesIn = ({ worlds }: AppState): readonly RunningMachine[] =>
  [...worlds].flatMap(([member, { open }]) =>
    [...open.actors.values()]
      .sort((a, b) => Number(a.path !== '') - Number(b.path !== ''))
      .flatMap((actor) => {
        const logic: unknown = actor.ref.logic;
        if (!isMachine(logic)) return [];
        const name = actor.path === '' ? member.name : nameOf(actor, [...open.actors.values()]);
        return { id: machineIdOf(member.name, actor.path), name, actor, chart: shownChartOf(logic) };
      }),
  );

export const leavesOf = ({ chart, actor }: RunningMachine): readonly string[] =>
  activeLeaves(chart, actor.snapshot.value);

/** Names a step without its payload: `PAY`, `charge resolves`, `after 30 s`. */
export function labelOf(step: AppStep, state: AppState, values: PageValues): string {
  const notes = [
    ...Object.entries(step.guards ?? {}).map(([guard, result]) => `${guard} is ${result}`),
    ...('by' in step && step.by !== undefined ? [`by ${values.preview(step.by)}`] : []),
    ...('sender' in step && step.sender ? [`from ${step.sender}`] : []),
    ...(step.nth ? [`no. ${step.nth + 1}`] : []),
    ...(step.draw ? [`draw ${step.draw + 1}`] : []),
  ];
  const actorAt = (path: string) => actorsIn(state).find((each) => each.path === path);
  const title = (path: string) => {
    const actor = actorAt(path);
    return actor ? nameOf(actor, actorsIn(state)) : actorTitle(path);
  };
  const action = describeStep(step, {
    actor: title,
    event: ({ type }) => type,
    isPromise: (path) => isLikePromise(actorAt(path)?.kind),
    outside: (outside) => labelOfOutsideStep(outside, state, title),
  });
  const place = step.on && !('from' in step) ? `${step.on}: ` : '';
  return `${place}${action}${notes.length > 0 ? ` (${notes.join(', ')})` : ''}`;
}

function labelOfOutsideStep(step: OutsideStep, state: AppState, title: (path: string) => string): string {
  if ('send' in step) return step.to ? `${step.send.type} to ${title(step.to)}` : step.send.type;
  if ('wait' in step) return `${formatDelay(step.wait)} pass`;
  const timers = [...state.worlds.values()].flatMap(({ open }) => open.timers);
  const delayMs = timers.find(({ event }) => event.type === step.fire)?.dueMs;
  // After a save, the timer may be gone.
  const written = /^xstate\.after\.([^.]+)/.exec(step.fire)?.[1];
  const ms = delayMs ?? Number(written);
  const delay = `after ${Number.isNaN(ms) ? (written ?? 'its delay') : formatDelay(ms)}`;
  const timer = written === undefined ? `${step.fire} ${delay}` : delay;
  return step.of ? `${timer} in ${title(step.of)}` : timer;
}

/** Whether a step is an event that no state has a transition for. */
export const isUnhandled = ({ step, members, isFatal }: AppTransition): boolean =>
  !isFatal &&
  step !== undefined &&
  'send' in step &&
  members.every(({ result }) => result?.transitions.length === 0 && result.guards.length === 0);

/** Finds the transition of a step that throws: the one that the error names, or else the event's innermost handler. */
export function placeOfError(before: AppState, { step, members }: AppTransition): Partial<StepSample> {
  const { member, failure } = members[0] ?? {};
  const sent = step && 'send' in step ? step : undefined;
  const machines = machinesIn(before).filter(({ id, actor }) => id === machineIdOf(member?.name ?? '', actor.path));
  const active = machines.flatMap(({ id, chart, actor }) => {
    const states = activeStates(chart, actor.snapshot.value);
    return [...transitionsByRef(chart).values()]
      .filter(({ state }) => states.includes(state.id))
      .map(({ transition: { ref, event } }) => ({
        actor: id,
        ref,
        isHandler: event === sent?.send.type && actor.path === (sent.to ?? ''),
      }));
  });
  const found = active.find(({ ref }) => failure?.place?.includes(ref)) ?? active.findLast((each) => each.isHandler);
  return found ? { actor: found.actor, transitions: [found.ref] } : {};
}

/** Says what a step did. `calls` are the guards that it has evaluated. */
export function outcomeOf(
  app: App,
  before: AppState,
  taken: AppTransition,
  calls: readonly GuardCall[],
  values: PageValues,
): Outcome {
  const failure = taken.members.find((each) => each.failure)?.failure;
  if (failure) return { outcome: 'threw', summary: values.message(failure.message) };
  const earlier = machinesIn(before);
  const moves: string[] = [];
  const fields: string[] = [];
  for (const now of machinesIn(taken.state)) {
    const was = earlier.find(({ actor }) => actor.ref === now.actor.ref);
    if (!was) continue;
    const only = (a: RunningMachine, b: RunningMachine) =>
      leavesOf(a).flatMap((id) => (leavesOf(b).includes(id) ? [] : stateLabel(a.chart, id)));
    const prefix = now.name && `${now.name}: `;
    if (only(now, was).length > 0) moves.push(`${prefix}${only(was, now).join(', ')} → ${only(now, was).join(', ')}`);
    const { context } = now.actor.snapshot;
    for (const key of differingFields(was.actor.snapshot.context, context))
      fields.push(
        `${prefix}${key} = ${truncateText(values.preview(context[key], context, [key]) || 'undefined', MAX_VALUE_LENGTH)}`,
      );
  }
  if (moves.length > 0) return { outcome: 'moved', summary: [...moves, ...fields].join('; ') };
  if (fields.length > 0) return { outcome: 'changed', summary: fields.join(', ') };
  if (isUnhandled(taken)) return { outcome: 'unhandled', summary: '' };
  const results = taken.members.flatMap(({ result }) => result ?? []);
  if (results.some(({ transitions }) => transitions.length > 0) || results.every(({ guards }) => guards.length === 0))
    return { outcome: 'handled', summary: '' };
  return { outcome: 'refused', summary: refusalsOf(app, calls, values) };
}

/** Says what a step will do, unless guards refuse it. A state's name has at least `least` keys of its path. */
export function forecastOf(before: AppState, taken: AppTransition, values: PageValues, least = 1): string {
  const failure = taken.members.find((each) => each.failure)?.failure;
  if (failure) return `fails: ${truncateText(values.message(failure.message), MAX_FAILURE_LENGTH)}`;
  const earlier = machinesIn(before);
  const targets: string[] = [];
  const fields: string[] = [];
  for (const now of machinesIn(taken.state)) {
    const was = earlier.find(({ actor }) => actor.ref === now.actor.ref);
    if (!was) continue;
    const owned = (name: string) => (now.name ? `${name} of ${now.name}` : name);
    const entered = leavesOf(now).filter((id) => !leavesOf(was).includes(id));
    targets.push(...entered.map((id) => owned(shortStateName(now.chart, id, least))));
    fields.push(...differingFields(was.actor.snapshot.context, now.actor.snapshot.context).map(owned));
  }
  if (targets.length > 0) return `leads to ${targets.join(', ')}`;
  if (fields.length > 0) return `sets ${fields.join(', ')}`;
  return transitionsOf(taken).length > 0 ? NO_CHANGE : '';
}

export const transitionsOf = ({ members }: AppTransition): StepSample['taken'] =>
  members.flatMap(({ member, result }) =>
    (result?.transitions ?? []).map(({ actor, transition }) => ({
      actor: machineIdOf(member.name, actor),
      ref: transition,
    })),
  );

/** Explains those of the calls whose guards were false. */
export function refusalsOf(app: App, calls: readonly GuardCall[], values: PageValues): string {
  const reasons = calls.filter(({ outcome }) => outcome === false).map((call) => explainRefusal(app, call, values));
  return [...new Set(reasons)].join('; ');
}

/** Names a guard that was false, its deciding parts, and the values that they have read. */
function explainRefusal({ roots }: App, { decision, args, snapshot }: GuardCall, shown: PageValues): string {
  const name: unknown = typeof decision.guard === 'string' ? decision.guard : asRecord(decision.guard).type;
  const machines = roots.flatMap(machineAndDescendants);
  const owner =
    machines.find(({ config }) => config === decision.machine.config) ??
    machines.find(({ id }) => id === decision.machine.id);
  const { context, event } = args;
  const judged = owner && unlessThrown(() => decidingPartsOf(decision.guard, owner, snapshot, { context, event }));
  const parts = judged?.outcome === false ? judged.parts : [];
  const valuesOf = ({ test }: GuardPart) =>
    (unlessThrown(() => test && valuesReadBy(test, { context, event })) ?? [])
      .slice(-MAX_READS)
      .map(
        ({ path, value }) =>
          `${valuePathText(path)} is ${shown.preview(value, { context, event }, path) || 'undefined'}`,
      );
  const withValues = (subject: string, values: readonly string[]) =>
    values.length > 0 ? `${subject} (${values.join(', ')})` : subject;
  // The chart's label has the parameters, without the secret ones.
  const label = owner && transitionsByRef(shownChartOf(owner)).get(decision.place)?.transition.guard;
  const isComposed =
    'guards' in Object(typeof name === 'string' ? owner?.implementations.guards[name] : decision.guard);
  const title = typeof name === 'string' ? (label ?? name) : isComposed ? label : undefined;
  const subject = `${title ?? 'the guard'} was false`;
  if (!isComposed || parts.length === 0) return withValues(subject, parts.flatMap(valuesOf));
  const reasons = parts.map((part) =>
    withValues(`${part.name ?? 'an inline part'} was ${part.outcome}`, valuesOf(part)),
  );
  return `${subject}: ${reasons.join(' and ')}`;
}
