// Recognises an error that comes from an event which arrives before the one that fills the context, such as `INIT`.
import { activeStates } from '@synod/statechart/internal';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { tryReadProperty } from '../../code/term.ts';
import { asRecord } from '../../values/as-record.ts';
import { type AppState, actorsIn } from '../model/state.ts';
import { followSteps, lastOf, stepsOf } from '../search/confirm.ts';
import type { Guess } from '../search/search.ts';
import { allChoices } from '../steps/choices.ts';
import { failureOf, type RunError } from './run-error.ts';

/** An event that can come first, and that sets the field which the failing code misses. */
export interface FirstEvent {
  readonly type: string;
  readonly field: string;
  /** Whether the chart waits for it: nothing else leaves the first state, and no transition leads back. */
  readonly isAwaited: boolean;
}

const snapshotIn = (state: AppState) => actorsIn(state)[0]?.snapshot;
const nodesIn = (state: AppState) =>
  actorsIn(state)
    .slice(0, 1)
    .flatMap(({ snapshot }) => activeStates(snapshot));

export function firstEventOf({ app, run, read, message }: RunError): FirstEvent | undefined {
  const [{ state: start } = lastOf(run)] = run;
  if (app.main.payloads.options?.firstEvents || run.length === 1 || !/null|undefined/.test(message)) return undefined;
  const isSet = (state: AppState, path: readonly string[]) =>
    path.reduce(tryReadProperty, snapshotIn(state)?.context) != null;
  const starts = allChoices(app, start).map((step) => lastOf(followSteps(app, start.input, [step])));
  const leaves = (state: AppState) => nodesIn(start).filter((node) => !nodesIn(state).includes(node));
  for (const { step, state, isFatal } of starts) {
    if (isFatal || !step || !('send' in step) || step.to) continue;
    const { type } = step.send;
    if (stepsOf(run).some((each) => 'send' in each && each.send.type === type)) continue;
    const paths = read?.unsetField
      ? [read.unsetField]
      : Object.keys(asRecord(snapshotIn(state)?.context)).map((key) => [key]);
    const path = paths.find((each) => isSet(state, each) && !run.some((taken) => isSet(taken.state, each)));
    const again = path && followSteps(app, start.input, [step, ...stepsOf(run)]);
    if (!again || failureOf(again) === failureOf(run) || (!read?.unsetField && again.length <= run.length)) continue;
    const left = leaves(state);
    const targets = stateNodesOf(left[0]?.machine.root ?? app.machine.root)
      .flatMap(({ transitions, always = [] }) => [...transitions.values(), always].flat())
      .flatMap(({ target = [] }) => target);
    const isOnlyExit = starts.every(
      (other) => other.isFatal || leaves(other.state).length === 0 || asRecord(Object(other.step).send).type === type,
    );
    return {
      type,
      field: path.join('.'),
      isAwaited: left.length > 0 && isOnlyExit && !left.some((node) => targets.includes(node)),
    };
  }
  return undefined;
}

const adviceFor = ({ type }: FirstEvent): string => `add firstEvents: [${JSON.stringify(type)}] to the cases`;

export function guessOfFirstEvent(error: RunError): Guess | undefined {
  const first = firstEventOf(error);
  if (!first?.isAwaited) return undefined;
  return {
    text: `an event before ${first.type}, which sets "${first.field}"; ${adviceFor(first)}, or [] if any event can come first`,
    cases: 'firstEvents',
    firstEvents: [first.type],
    isAssumed: true,
  };
}

export const noteOfFirstEvent = (first: FirstEvent): string =>
  `${first.type} sets "${first.field}". If your app always sends it first, ${adviceFor(first)}.`;
