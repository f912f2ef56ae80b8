// Recognises an error that comes from an event which arrives before the one that fills the context, such as `INIT`.
import { activeStates } from '@synod/statechart/internal';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { tryReadProperty } from '../../code/term.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { asRecord } from '../../values/as-record.ts';
import type { App } from '../model/app.ts';
import { type AppState, actorsIn } from '../model/state.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import { type Guess, tryAppStep } from '../search/search.ts';
import { allChoices } from '../steps/choices.ts';
import { inventedValuesOf, isInvented, keepsRoute } from './invented-values.ts';
import { partAt, partsIn } from './parts.ts';
import { failureOf, type RunError } from './run-error.ts';

/** An event that can come first, and that sets the field which the failing code misses. */
export interface FirstEvent {
  readonly type: string;
  readonly field: string;
  readonly advice: string;
  /** Whether the chart waits for it: nothing else leaves the first state, and no transition leads back. */
  readonly isAwaited: boolean;
}

/** Looks at the first moment in which each machine of the run can get any event. */
export function firstEventOf(error: RunError): FirstEvent | undefined {
  const { app, run, message } = error;
  if (givenIn(app)?.length === 0 || !/null|undefined/.test(message)) return undefined;
  const seen = new Set<string>();
  for (const [at, { state }] of run.slice(0, -1).entries())
    for (const { path, kind } of state.due.length > 0 ? [] : actorsIn(state)) {
      const found = kind === 'machine' && !seen.has(path) && firstEventAfter(error, run.slice(0, at + 1), path);
      if (found) return found;
      seen.add(path);
    }
  return undefined;
}

const givenIn = (app: App) => app.main.payloads.options?.firstEvents;

function firstEventAfter({ app, run, read }: RunError, beginning: TakenRun, actor: string): FirstEvent | undefined {
  const { state: start } = lastOf(beginning);
  const snapshotIn = (state: AppState) => actorsIn(state).find(({ path }) => path === actor)?.snapshot;
  const nodesIn = (state: AppState) => [snapshotIn(state) ?? []].flat().flatMap((each) => activeStates(each));
  const leaves = (state: AppState) => nodesIn(start).filter((node) => !nodesIn(state).includes(node));
  const isSet = (state: AppState, path: readonly string[]) =>
    path.reduce(tryReadProperty, snapshotIn(state)?.context) != null;
  const nulls = partsIn(snapshotIn(start)?.context).flatMap(({ path, value }) =>
    value === null ? [path.split('.').slice(1)] : [],
  );
  const typeOf = (step?: AppStep) => (step && 'send' in step && (step.to ?? '') === actor ? step.send.type : undefined);
  const starts = allChoices(app, start).flatMap((step) => tryAppStep(app, start, step).taken ?? []);
  const exits = starts.filter(({ state, isFatal }) => !isFatal && leaves(state).length > 0);
  for (const { step, state, isFatal } of new Set([...exits, ...starts])) {
    const type = typeOf(step);
    if (isFatal || !step || type === undefined || stepsOf(run).some((each) => typeOf(each) === type)) continue;
    const keys = Object.keys(asRecord(snapshotIn(state)?.context)).map((key) => [key]);
    const paths = read?.unsetField ? [read.unsetField] : [...keys, ...nulls];
    const path = paths.find((each) => isSet(state, each) && !run.some((taken) => isSet(taken.state, each)));
    const again = path && followSteps(app, start.input, stepsOf(run).toSpliced(beginning.length - 1, 0, step));
    if (!again || failureOf(again) === failureOf(run) || (!read?.unsetField && again.length <= run.length)) continue;
    const left = leaves(state);
    const targets = stateNodesOf(left[0]?.machine.root ?? app.machine.root)
      .flatMap(({ transitions, always = [] }) => [...transitions.values(), always].flat())
      .flatMap(({ target = [] }) => target);
    const isOnlyExit = exits.every((other) => typeOf(other.step) === type);
    return {
      type,
      field: path.join('.'),
      advice: givenIn(app) ? 'add it to "firstEvents"' : `add firstEvents: [${JSON.stringify(type)}] to the cases`,
      isAwaited: left.length > 0 && isOnlyExit && !left.some((node) => targets.includes(node)),
    };
  }
  return undefined;
}

/** Whether the run fires a timer whose delay is invented. The real delay may leave time for an event. */
function hasInventedDelay(error: RunError): boolean {
  const delaysIn = (run: TakenRun) =>
    run.slice(1).map(({ timing }, at) => run[at]?.state.zone.deadlines[timing.fires ?? -1]?.delayMs);
  const delays = delaysIn(error.run);
  if (delays.every((each) => each === undefined)) return false;
  return inventedValuesOf(error.app, error.run).some((source) => {
    const larger = partsIn(source.value)
      .filter((part) => typeof part.value === 'number' && isInvented(error, source, part))
      .reduce((whole, { path, value }) => partAt(whole, path)?.replace(Number(value) + 1000) ?? whole, source.value);
    const again = source.runWith(larger);
    return keepsRoute(error.run, again) && delaysIn(again).some((each, at) => each !== delays[at]);
  });
}

export function guessOfFirstEvent(error: RunError): Guess | undefined {
  const first = givenIn(error.app) ? undefined : firstEventOf(error);
  if (!first || !(first.isAwaited || hasInventedDelay(error))) return undefined;
  return {
    text: `an event before ${first.type}, which sets "${first.field}"; ${first.advice}, or [] if any event can come first`,
    cases: 'firstEvents',
    firstEvents: [first.type],
    isAssumed: true,
  };
}

export const noteOfFirstEvent = (first: FirstEvent): string =>
  `${first.type} sets "${first.field}". If your app always sends it first, ${first.advice}.`;
