// Finds the reasons why a state that is stuck in the check may not be stuck in the app.
import { isObject } from '@synod/protocol/internal/values';
import { functionsIn, PARENT } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { allActionsOf, stateNodesOf } from '../../code/machine-parts.ts';
import { sentEventTypesOf } from '../../payloads/sent-events.ts';
import { isLive } from '../../summary/actions.ts';
import type { Reference } from '../../summary/reference.ts';
import { outerReadsOf, summaryOf } from '../../summary/summary.ts';
import { asRecord } from '../../values/as-record.ts';
import { withoutEmptyTexts } from '../guesses/empty-texts.ts';
import { guessOfValue, inventedValuesOf, routeOf, variationsOf } from '../guesses/invented-values.ts';
import { isOpen } from '../guesses/parts.ts';
import { standInsReadBy } from '../guesses/stand-ins.ts';
import type { App } from '../model/app.ts';
import type { AppCoverage } from '../model/coverage.ts';
import type { AppTransition } from '../model/state.ts';
import { exitsOf, interruptionsOf, type WaitingState, waitingStatesIn } from '../model/waiting-states.ts';
import { followSteps, lastOf, skippedEffectsOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import { AIDED } from '../search/goals.ts';
import { untriedOutcomeIn } from '../solve/untried.ts';

/** Says why the app may never take a run, or may go on at its end. */
export function doubtAboutRun(app: App, { wait, actor }: WaitingState, run: TakenRun): string | undefined {
  const waits = ({ state }: AppTransition) => waitingStatesIn(state).some((each) => each.wait === wait);
  const untilEnd = run.slice(0, run.findLastIndex((each) => !waits(each)) + 2);
  const { step, members } = lastOf(untilEnd);
  const results = members.flatMap(({ result }) => result ?? []);
  const isOutside = (path: string) =>
    path === PARENT || !members.some(({ world }) => world?.actors.some((each) => each.path === path));
  if (results.some(({ told }) => told.some(({ path }) => isOutside(path))))
    return 'The machine tells an actor outside the check, which may stop it.';
  if (step?.guards)
    return `That rests on a chosen result of ${Object.keys(step.guards).join(', ')}; provide the guard.`;
  const skippedBefore = skippedEffectsOf(app);
  followSteps(app, lastOf(run).state.input, stepsOf(run));
  const isRefused = results.some(({ guards }) => guards.some((each) => each.actor === actor.path && !each.outcome));
  if (!isRefused && wait.invoke) return undefined;
  if (skippedEffectsOf(app) > skippedBefore) return NOT_RUN;
  const handlers = [...originalOf(wait.owner, actor).transitions].flatMap(([type, all]) =>
    wait.invoke && type.endsWith(wait.invoke.id) ? all : [],
  );
  const leadsOn = (other: TakenRun) =>
    routeOf(other) === routeOf(untilEnd) && !lastOf(other).isFatal && !waits(lastOf(other));
  const invented = inventedCauseOf(app, untilEnd, leadsOn);
  const source = invented ?? inventedValuesOf(app, run).find(({ value }) => withoutEmptyTexts(value) !== value);
  if (source) return `That rests on ${guessOfValue(source, []).text}.`;
  const [standIn] = standInsReadBy(app, run);
  return standIn
    ? `That rests on the state of ${standIn}, which is a stand-in.`
    : doubtAboutGuards(actor.ref.logic as AnyStateMachine, handlers);
}

/** Finds an invented value of a run that no type demands, and in whose place another sample avoids a finding. */
export const inventedCauseOf = (app: App, run: TakenRun, avoids: (other: TakenRun) => boolean) =>
  inventedValuesOf(app, run).find(
    (source) =>
      source.field !== 'error' &&
      variationsOf(source).some(
        ({ part, other }) => isOpen(source.shape, part) && avoids(source.runWith(part.replace(other))),
      ),
  );

/** The states of a snapshot belong to a copy of the machine, whose guards are wrapped. */
const originalOf = (node: AnyStateNode, { ref }: WaitingState['actor']): AnyStateNode =>
  stateNodesOf((ref.logic as AnyStateMachine).root).find(({ id }) => id === node.id) ?? node;

/** Returns the parts of its context that the guards of a waiting state's exits read. */
export function valuesReadByExits({ wait, actor }: WaitingState): readonly unknown[] {
  const reads = exitsOf({ ...wait, node: originalOf(wait.node, actor) })
    .flatMap(({ guard }) => functionsIn(actor.ref.logic as AnyStateMachine, { guard, actions: [] }))
    .flatMap(({ fn }) => [...summaryOf(fn).reads.keys()]);
  return reads
    .filter((read) => read.name.startsWith('0.context.') && !reads.some(({ parent }) => parent === read))
    .map((read) => read.resolve([{ context: actor.snapshot.context }]));
}

const NOT_RUN = 'An action that was not run may lead on.';

/** Says why the app may take a transition that the search for a way out could not. `coverage` is that of the search. */
export function doubtAboutExits(
  app: App,
  { wait, member, actor }: WaitingState,
  coverage: AppCoverage,
): string | undefined {
  const machine = actor.ref.logic as AnyStateMachine;
  const exits = exitsOf({ ...wait, node: originalOf(wait.node, actor) });
  if (skippedEffectsOf(app) > 0 || member.gaps.length > 0) return NOT_RUN;
  const raised = app.options.outside ? [] : sentEventTypesOf(machine).self;
  const withheld = exits.find(({ eventType }) => raised.includes(eventType) && member.outside.withheld.has(eventType));
  if (withheld)
    return `${withheld.eventType} may lead on if it also comes from outside; list the outside events with --outside, or in the option "outside".`;
  const untried = untriedOutcomeIn(app, coverage, AIDED, interruptionsOf(wait));
  if (untried) return `Another value may lead on: no sample makes ${untried}.`;
  return doubtAboutGuards(machine, exits, actor.snapshot.context);
}

function doubtAboutGuards(
  machine: AnyStateMachine,
  transitions: readonly AnyTransitionDefinition[],
  context?: unknown,
): string | undefined {
  const guards = transitions.flatMap(({ guard }) => functionsIn(machine, { guard, actions: [] }));
  if (guards.length === 0) return undefined;
  // A number or a text is taken for a constant, such as a limit on retries.
  const isConstant = (value: unknown) => typeof value === 'number' || typeof value === 'string';
  const isOfLiveObject = (read: Reference) =>
    read.name.startsWith('0.context.') && read.resolve([{ context }]).filter(isObject).some(isLive);
  const readsOutside = guards.some(
    ({ fn }) =>
      [...summaryOf(fn).reads.keys()].some(isOfLiveObject) ||
      outerReadsOf(fn).some((read) => read.origin === 'global' || !read.resolve().every(isConstant)) ||
      summaryOf(fn).calls.some(({ kind, callee }) => kind === 'foreign' || callee?.key === 'getSnapshot'),
  );
  if (readsOutside) return 'A guard that reads something outside the machine may lead on.';
  const isMissing = (action: unknown) =>
    typeof action !== 'function' && !machine.implementations.actions[String(asRecord(action).type ?? action)];
  return allActionsOf(machine).some(isMissing) ? 'An action without an implementation may lead on.' : undefined;
}
