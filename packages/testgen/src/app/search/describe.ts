import { basename } from 'node:path';
import { redactValue, SECRET_PLACEHOLDER, SecretPolicy } from '@synod/protocol/internal/secrets';
import { truncateText, withCommas } from '@synod/protocol/internal/trace';
import { stateTitle } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { describePropertyExplanation } from '../../properties/explain.ts';
import { statesIn } from '../../properties/state-names.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { describeStep, type OutsideStep } from '../../steps/words.ts';
import { actorTitle, eventTitle } from '../../targets/titles.ts';
import { asRecord } from '../../values/as-record.ts';
import { valueText } from '../../values/cycles.ts';
import { displayValueOnOneLine } from '../../values/literal.ts';
import { withActorPaths } from '../../values/refs.ts';
import { activeActorsOf } from '../model/member.ts';
import type { AppAssumption, AppFailure, AppFinding, AppResult } from '../model/result.ts';
import type { AppState, AppTransition, MemberStep } from '../model/state.ts';

const show = (value: unknown): string => truncateText(displayValueOnOneLine(redactValue(withActorPaths(value))), 160);

function showEvent(event: EventObject): string {
  // The type can make the field `value` a credential.
  const { type: _, ...fields } = redactValue(withActorPaths({ ...event })) as EventObject;
  return Object.keys(fields).length > 0 ? `${event.type} ${show(fields)}` : event.type;
}

/** Flags and empty values are no secrets. */
const isSecretField = (holder: unknown, field: string, value: unknown): boolean =>
  typeof value !== 'boolean' &&
  (value ?? '') !== '' &&
  SecretPolicy.of().secrecyOf([], asRecord(holder), field, value) !== undefined;

/** The contexts of all actors in a state. */
export const contextsOf = ({ worlds }: AppState) =>
  [...worlds.values()].flatMap(({ open }) =>
    [...open.actors.values()].map(({ snapshot }) => asRecord(snapshot.context)),
  );

/** Hides the texts in a line that the contexts of `state` have as credentials, such as a promise's bare result. */
const withoutCopies = (line: string, state: AppState): string =>
  contextsOf(state)
    .flatMap((context) => Object.entries(context).filter((entry) => isSecretField(context, ...entry)))
    .filter(([, value]) => typeof value === 'string')
    .reduce((shown, [, value]) => shown.replaceAll(show(value), show(SECRET_PLACEHOLDER)), line);

const withValue = (value: unknown): string => (value === undefined ? '' : ` with ${show(value)}`);
const nodeTitle = (node: string): string => `${node.includes('/') ? 'the owner of' : 'node'} ${node}`;

export const counted = (count: number, noun: string, plural = `${noun}s`): string =>
  `${withCommas(count)} ${count === 1 ? noun : plural}`;

type PathTitle = (path: string) => string;

/** Names the actors of a run. An invocation without an id gets the name of its logic, if that has one. */
function pathTitleOf(run: readonly AppTransition[]): PathTitle {
  const names = new Map<string, string>();
  for (const { id, src } of run.flatMap(({ members }) => members).flatMap(({ result }) => result?.born ?? []))
    if (actorTitle(id) !== id && typeof src === 'string' && !src.startsWith('xstate.')) names.set(id, src);
  return (path) =>
    path
      .split('/')
      .map((id) => names.get(id) ?? actorTitle(id))
      .reverse()
      .join(' in ');
}

/** Describes the start and each step of a run: what happens, and then its consequences. */
export function tellRun(run: readonly AppTransition[]): AppFailure['story'] {
  const showPath = pathTitleOf(run);
  return run.map(({ step, state, members }, index) => {
    const before = run[index - 1]?.state;
    const time = before && state.zone.nowMs > before.zone.nowMs ? `at ${state.zone.nowMs} ms, ` : '';
    const guards = step?.guards ? `, with the guards ${show(step.guards)}` : '';
    const place = step?.on && !('from' in step) ? `${step.on}: ` : '';
    const shared = before ? changedFields(before.shared, state.shared) : [];
    const posted =
      step && 'crash' in step ? [] : state.messages.filter((message) => !before?.messages.includes(message));
    const born = members.flatMap(({ result }) => result?.born ?? []);
    const restarted =
      step && 'effect' in step
        ? []
        : state.calls.filter((call) => call.ref && !born.includes(call.ref) && !before?.calls.includes(call));
    return [
      step
        ? `${time}${place}${tellStep(step, members[0], before, showPath)}${guards}`
        : `start${withValue(state.input)}`,
      ...members.flatMap((each) => tellChanges(each, before, showPath)),
      ...restarted.map(({ path, input }) => `${showPath(path)} starts again${withValue(input)}`),
      ...posted.map(({ to, event }) => `${showEvent(event)} is sent to ${to.name}`),
      ...(shared.length > 0 ? [`shared: ${shared.join(', ')}`] : []),
    ].map((line) => withoutCopies(line, state));
  });
}

function tellStep(
  step: AppStep,
  taken: MemberStep | undefined,
  before: AppState | undefined,
  showPath: PathTitle,
): string {
  const words = {
    actor: showPath,
    event: showEvent,
    value: show,
    node: nodeTitle,
    isPromise: () => false,
    outside: (outside: OutsideStep) => tellOutsideStep(outside, taken !== undefined, showPath),
  };
  if (!('done' in step || 'fail' in step)) return describeStep(step, words);
  // A fake decides how its promise settles.
  const { kind, path, output, error } = asRecord(taken?.input.action);
  const world = taken && before?.worlds.get(taken.member);
  const actor = world && activeActorsOf(world).filter((each) => each.path === path)[step.nth ?? 0];
  return describeStep<AppStep>(kind === 'done' ? { done: path as string, output } : { fail: path as string, error }, {
    ...words,
    actor: (called) => `${showPath(called)}${actor?.input === undefined ? '' : ` (${show(actor.input)})`}`,
    isPromise: () => actor?.kind === 'promise' || actor?.kind === 'other',
  });
}

function tellOutsideStep(step: OutsideStep, isTaken: boolean, showPath: PathTitle): string {
  if ('send' in step)
    return `${showEvent(step.send)}${step.by === undefined ? '' : ` by ${show(step.by)}`} arrives${step.sender ? ` from ${step.sender}` : ''}${step.to ? ` at ${showPath(step.to)}` : ''}`;
  if ('wait' in step) return `${step.wait} ms have passed`;
  return `the timer "${eventTitle(step.fire)}"${step.of ? ` of ${showPath(step.of)}` : ''} ${isTaken ? 'fires' : 'ends while its node is down'}`;
}

function tellChanges(
  { member, world, result }: MemberStep,
  before: AppState | undefined,
  showPath: PathTitle,
): readonly string[] {
  const titleOf = (path: string) => showPath(path) || member.name || stateTitle(member.machine.id);
  const events = (result?.sent ?? []).map(
    ({ path, event, isStopped }) =>
      `${titleOf(path)} ${isStopped ? 'has stopped, and misses' : 'gets'} ${showEvent(event)}`,
  );
  const changes = [...(world?.open.actors.values() ?? [])].flatMap(({ ref, path, kind, snapshot }) => {
    if (kind !== 'machine' && kind !== 'transition') return [];
    const was = before?.worlds.get(member)?.open.actors.get(ref)?.snapshot;
    const entered = statesIn(snapshot.value).filter((state) => !statesIn(was?.value).includes(state));
    const fields = was ? changedFields(was.context, snapshot.context) : [];
    const text = `${entered.length > 0 ? ` → ${entered.join(', ')}` : ''}${fields.length > 0 ? `: ${truncateText(fields.join(', '), 400)}` : ''}`;
    return text ? titleOf(path) + text : [];
  });
  return [...events, ...changes];
}

export const isSameValue = (a: unknown, b: unknown): boolean =>
  a === b || valueText(withActorPaths(a)) === valueText(withActorPaths(b));

/** Returns the fields in which two objects differ. */
export const differingFields = (a: unknown, b: unknown): readonly string[] =>
  Object.keys({ ...asRecord(a), ...asRecord(b) }).filter((key) => !isSameValue(asRecord(a)[key], asRecord(b)[key]));

const changedFields = (before: unknown, after: unknown): readonly string[] =>
  Object.entries(asRecord(after))
    .filter(([field, value]) => !isSameValue(value, asRecord(before)[field]))
    .map(([field, value]) => `${field} = ${show(isSecretField(after, field, value) ? SECRET_PLACEHOLDER : value)}`);

/** A longer run shows only its first and last steps. */
const SHOWN_STEPS = { most: 60, first: 15, last: 15 };

/** Formats the numbered steps of a run. */
export function describeStory(story: AppFailure['story']): readonly string[] {
  const steps = story.map(([step, ...consequences], index) => [
    `${String(index).padStart(3)}. ${step}`,
    ...consequences.map((line) => `       ${line}`),
  ]);
  const { most, first, last } = SHOWN_STEPS;
  const omitted = steps.length - first - last;
  if (steps.length > most) steps.splice(first, omitted, [`     … ${counted(omitted, 'step')} not shown …`]);
  return steps.flat();
}

/** Formats an assumption as a sentence with its first `most` places. */
export function describeAssumption({ text, places }: AppAssumption, most = Infinity): string {
  if (places.length === 0) return text;
  const all = [
    ...new Set(places.map(({ name, file, line }) => (file ? `${name} at ${basename(file)}:${line}` : name))),
  ];
  return `${text}: ${all.slice(0, most).join(', ')}${all.length > most ? ` and ${all.length - most} more` : ''}.`;
}

/** Formats a failure: the violated property, the reason, the run, and its explanation. */
export function describeAppFailure(failure: AppFailure): readonly string[] {
  const { name, property, message, steps, story, seed, deciding } = failure;
  const subject = name === property ? `The finding "${name}" occurs` : `"${property}" is violated`;
  const lines = [
    `${subject} after ${counted(steps.length, 'step')}${seed === undefined ? '' : ` (seed ${seed})`}: ${message}`,
    ...describeStory(story),
    ...describePropertyExplanation(property, failure),
  ];
  if (!deciding) return lines;
  const { step, instead } = deciding;
  return [
    ...lines,
    `  It goes wrong at step ${step}: ${story[step]?.[0]}.`,
    `  The nearest passing run ${instead.length > 0 ? 'continues instead with:' : 'ends before this step.'}`,
    ...instead.map((text, at) => `${String(step + at).padStart(5)}. ${text}`),
  ];
}

export const CLOCK_GAP =
  'The app reads the clock, and only the earliest time of each step was tried; give pauses as "waits", or [] if the time decides nothing.';
export const CHANCE_GAP =
  'The app draws random numbers, and only one sequence was tried; give the number of sequences as "draws", or 1 if they only make ids.';

/** States how far an undecided search is complete, if its gaps are bounds. */
export function describeReach({ verdict, depth, gaps, doubts, runs }: AppResult): string | undefined {
  const bounds = [
    depth !== undefined && `of up to ${counted(depth, 'step')}`,
    gaps.includes(CLOCK_GAP) && 'without pauses',
    gaps.includes(CHANCE_GAP) && 'with one sequence of random numbers',
    doubts.length > 0 && 'without the guesses above',
  ].filter(Boolean);
  return verdict === 'unknown' && !runs && bounds.length > 0 ? `no violation in runs ${bounds.join(', ')}` : undefined;
}

/** Formats a property with what limits its verdict. */
export function describeRule({ name, verdict, brokenBy, caveat }: AppResult['properties'][number]): string {
  if (brokenBy) return `${name}: broken ${brokenBy === 'guess' ? 'on a guess above' : 'in an accepted finding'}`;
  const limits = [verdict === 'passed' && 'in the runs taken', caveat].filter(Boolean);
  return limits.length > 0 ? `${name} (${limits.join('; ')})` : name;
}

/** Counts the properties that only a guess breaks. Undefined if there are none. */
export function countBrokenRules(properties: AppResult['properties']): string | undefined {
  const { length } = properties.filter(({ brokenBy }) => brokenBy === 'guess');
  return length > 0 ? `${counted(length, 'rule')} broken on a guess` : undefined;
}

/** Whether a search has passed because it could not cover all runs. */
export const isPartialSearch = ({ verdict, properties }: AppResult): boolean =>
  verdict !== 'violated' && properties.some((each) => each.verdict === 'passed' && !each.brokenBy);

const FINDING_TITLES = { violated: 'Defect', unknown: 'Unknown', warning: 'Warning' };

/** The word that a report puts before a finding. */
export const titleOfFinding = ({ grade }: Pick<AppFinding, 'grade'>): string => FINDING_TITLES[grade];

/** Counts the reached parts of the charts: `3 of 4 states and 5 of 5 transitions`. */
export const countReached = ({ reached: { states, transitions } }: AppResult): string =>
  `${states.reached} of ${counted(states.total, 'state')} and ${transitions.reached} of ${counted(transitions.total, 'transition')}`;

/** Names the parts of the charts that no run has reached. */
export const describeUnreached = ({ unreached, unreachedTitles, untaken }: AppResult): readonly string[] => [
  ...(unreached.length > 0
    ? [`States not reached: ${(unreachedTitles?.map(({ title }) => title) ?? unreached).map(stateTitle).join(', ')}.`]
    : []),
  ...(untaken.length > 0 ? [`Transitions not taken: ${untaken.join('; ')}.`] : []),
];

/** Formats the size, the bounds and the reach of a search. */
export function describeAppCoverage(result: AppResult): readonly string[] {
  const { runs, states, steps, bounds } = result;
  return [
    `${runs === undefined ? '' : `${counted(runs, 'random run')}, `}${counted(states, 'state')}, ${counted(steps, 'step')}.`,
    ...bounds,
    `Reached ${countReached(result)}.`,
    ...describeUnreached(result),
  ];
}
