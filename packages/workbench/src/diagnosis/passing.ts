import type { ModelBrowser } from '@synod/checker';
import type { ModelRun } from '@synod/checker/internal';
import type { DecidingStep } from '@synod/inspector/internal';
import type { Specification, TraceRecord } from '@synod/protocol';
import { type SimulateOptions, simulate, simulateUntil } from '@synod/simulator';
import { DEFAULT_CHOICE_ID, describeFault, type StoppedRun } from '@synod/simulator/internal';
import { unlessThrown } from '@synod/statechart/internal';

/** The record that stands for a step: its fault or transition, or else its first record. */
function mainRecord(trace: readonly TraceRecord[], isOfStep: (record: TraceRecord, index: number) => boolean): number {
  const found = ['crash', 'fault', 'transition'].map((type) =>
    trace.findIndex((record, index) => record.type === type && isOfStep(record, index)),
  );
  return found.find((index) => index >= 0) ?? trace.findIndex(isOfStep);
}

/** Shortens the text of a choice: `n1 takes xstate.after.voteTimeout.…` names only the timer. */
const shorten = (text = 'nothing'): string =>
  text
    .replace('after 0 of its messages', 'before it sends anything')
    .replace(/ takes xstate\.after\.([^.]+)[^\s,]*/, "'s $1 expires")
    .replace(/\{(.*)\}/, (_, fields: string) =>
      /[{[]|.{40}/.test(fields) ? '' : ` (${fields.replaceAll(':', ' ').replaceAll(',', ', ')})`,
    );

/** Finds the step at which a counterexample leaves the nearest run of its model that satisfies the property. */
export function decidingStepOfModel(browser: ModelBrowser, run: ModelRun, property: string): DecidingStep | undefined {
  const found = browser.nearestPassing(run, property);
  if (!found) return undefined;
  const { shared } = found;
  const [failing, { steps }] = [browser.tell(run), browser.tell(found.run)];
  const rows = failing.steps
    .slice(shared, Math.min(shared + 2, steps.length))
    .map(({ text }, at) => ({
      label: `step ${shared + at + 1}`,
      actual: shorten(text),
      expected: shorten(steps[shared + at]?.text),
    }))
    .filter(({ actual, expected }, at) => at === 0 || actual !== expected);
  const note = `Both runs are the same before step ${shared + 1}. The passing run has ${steps.length} steps, and satisfies ${property}.`;
  return {
    record: mainRecord(failing.trace, ({ at }) => at > shared && at <= shared + 1),
    comparedWith: 'passing',
    rows,
    note,
  };
}

/** The limits of the search for a passing simulation. They do not use time, so every computer finds the same run. */
const MAX_RUNS = 40;
const MAX_EVENTS = 200_000;

/** Finds a fault without which a simulation passes, or else a late turn at which another order of events does. */
export function decidingStepOfSimulation(
  specification: Specification,
  options: SimulateOptions,
  held: StoppedRun,
): DecidingStep | undefined {
  const { faults: _, ...rest } = options;
  const exact = { ...rest, schedule: held.result.schedule, coverage: false };
  let [runs, events] = [0, 0];
  // A common bug strikes again in every run. The best comparison is then the run that lasts longest.
  let [longest, longestMs]: [DecidingStep | undefined, number] = [
    undefined,
    2 * (held.result.violations[0]?.atMs ?? 0),
  ];
  for (const { change, record, row } of variations(specification, exact, held)) {
    // A saved choice may be impossible in the changed run.
    const result = change && unlessThrown(() => simulate(specification, { ...exact, ...change }));
    if (row && record >= 0 && result?.violations.length === 0)
      return {
        record,
        comparedWith: 'passing',
        rows: [row],
        note: 'With this one change, the same seed violates nothing.',
      };
    const failsAtMs = result?.violations[0]?.atMs ?? 0;
    if (row && record >= 0 && failsAtMs > longestMs) {
      const note = `With this one change, the same seed passes this point, and fails only at ${Math.round(failsAtMs)} ms.`;
      [longest, longestMs] = [{ record, comparedWith: 'passing', rows: [row], note }, failsAtMs];
    }
    events += result?.events ?? held.result.events;
    if (++runs >= MAX_RUNS || events >= MAX_EVENTS) break;
  }
  return longest;
}

function* variations(specification: Specification, options: SimulateOptions, { result, marks }: StoppedRun) {
  const { schedule, trace = [], violations } = result;
  for (const fault of schedule.filter(({ atMs }) => atMs <= (violations[0]?.atMs ?? 0)).reverse())
    yield {
      change: { schedule: schedule.filter((each) => each !== fault) },
      record: mainRecord(trace, ({ at }) => Math.abs(at - fault.atMs) < 0.001),
      row: { label: 'fault', actual: describeFault(fault), expected: 'none' },
    };
  for (let turn = marks.length - 1; turn >= 0; turn--) {
    const earlier = (options.deviations ?? []).filter(({ after }) => after < turn);
    const { choices = [] } = simulateUntil(specification, { ...options, deviations: earlier }, { turn });
    const own = choices.find(({ id }) => id === DEFAULT_CHOICE_ID);
    const other = choices.find((choice) => choice !== own && choice.kind === 'deliver');
    yield {
      change: other && { deviations: [...earlier, { after: turn, choice: other.id }] },
      record: mainRecord(trace, (_, index) => index >= (marks[turn] ?? 0) && index < (marks[turn + 1] ?? trace.length)),
      row: other && { label: 'next event', actual: shorten(own?.text), expected: shorten(other.text) },
    };
  }
}
