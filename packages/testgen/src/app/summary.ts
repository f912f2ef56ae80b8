import { machineAndDescendants } from '@synod/protocol';
import { NO_ERRORS } from '../property/walk.ts';
import { type App, DEFAULT_VALUES } from './app.ts';
import { appChoices } from './choices.ts';
import { confirmSuspect, followSteps, lastOf } from './confirm.ts';
import { counted } from './describe.ts';
import { NO_STOPPED_RECEIVERS } from './draft.ts';
import { NO_DEADLOCK, NO_LOOPS } from './goals.ts';
import { DEFAULT_RUN_LENGTH } from './random-runs.ts';
import type { AppResult } from './result.ts';
import { type Suspect, tryAppStep } from './search.ts';

const BUILT_IN = { error: NO_ERRORS, stopped: NO_STOPPED_RECEIVERS, loop: NO_LOOPS, deadlock: NO_DEADLOCK };

export interface SearchOutcome {
  readonly suspects: ReadonlyMap<string, Suspect>;
  readonly states: number;
  readonly runs?: number;
}

/** Returns the names of the user's properties, and then those of the built-in checks. */
export const propertyNamesOf = ({ properties, options }: App): readonly string[] => [
  ...properties.map(({ name }) => name),
  ...Object.entries(BUILT_IN).flatMap(([kind, name]) => (options.ignore?.includes(kind as 'error') ? [] : name)),
];

/** Confirms the suspects of a search, and states what it covered. */
export function summarise(app: App, { suspects, states, runs }: SearchOutcome): AppResult {
  const { steps } = app.coverage;
  const names = propertyNamesOf(app);
  const failures = [...suspects.values()]
    .filter((suspect) => !isDueToInput(app, suspect) && !isDueToResult(app, suspect))
    .flatMap((suspect) => confirmSuspect(app, suspect) ?? [])
    .sort((a, b) => names.indexOf(a.property) - names.indexOf(b.property));
  const isViolated = (name: string) => failures.some(({ property }) => property === name);
  const undecided = app.properties
    .filter((each) => !app.used.has(each) && !isViolated(each.name))
    .map(({ name }) => name);
  const general = [...app.gaps, ...gapsOf(app)];
  const gaps = [
    ...general,
    ...undecided.map((name) => `No run satisfied or violated "${name}"; give cases that lead there.`),
  ];
  const unreached = [...app.members.values()].flatMap(({ machine }) =>
    machineAndDescendants(machine).flatMap((each) => app.coverage.unreached(each, each !== machine)),
  );
  return {
    verdict: failures.length > 0 ? 'violated' : gaps.length > 0 ? 'unknown' : 'holds',
    failures,
    properties: names.map((name) => ({
      name,
      verdict: isViolated(name) ? 'violated' : general.length > 0 || undecided.includes(name) ? 'unknown' : 'holds',
    })),
    states,
    steps,
    ...(runs !== undefined && { runs }),
    bounds: [...boundsOf(app), ...(isViolated(NO_ERRORS) ? app.main.payloads.notes : [])],
    gaps,
    unreached: [...new Set(unreached)],
  };
}

/** Whether an error probably comes from an inferred input that lacks something. If so, records a gap. */
function isDueToInput({ main, gaps }: App, { violation: { kind, message }, input, steps }: Suspect): boolean {
  const isInferred = input !== undefined && main.payloads.options?.inputs === undefined;
  if (kind !== 'error' || !isInferred || (steps.length > 0 && !message.includes('is not a function'))) return false;
  gaps.add(`The machine fails with an inferred input; give real ones as the cases "inputs". ${message}`);
  return true;
}

/** Whether an error comes from the guessed result of an untyped promise, because another guess passes. If so, records a gap. */
function isDueToResult(app: App, { violation: { kind, message }, input, steps }: Suspect): boolean {
  const last = Object(steps.at(-1));
  const result = 'done' in last ? 'done' : 'fail';
  const cases = `actors["${last[result]?.split('/').at(-1)}"].${result}`;
  const notes = app.members.get(last.on ?? '')?.payloads.notes;
  if (kind !== 'error' || !notes?.some((note) => note.includes(cases))) return false;
  const { state } = lastOf(followSteps(app, input, steps.slice(0, -1)));
  const others = [...appChoices(app, state).values()]
    .flat()
    .filter((step) => Object(step)[result] === last[result] && step.on === last.on && step.nth === last.nth);
  const passes = others
    .map((step) => tryAppStep(app, state, step))
    .some((taken) => typeof taken === 'object' && taken.members.every(({ failure }) => !failure));
  if (passes)
    app.gaps.add(`The machine fails with an inferred result; give real ones as the cases ${cases}. ${message}`);
  return passes;
}

function* gapsOf({ coverage, options, members, used }: App): Generator<string> {
  if (coverage.steps === 0) yield 'No step was possible; list the events that come from outside in "outside".';
  if (coverage.readsClock && !options.waits)
    yield 'The app reads the clock, and only the earliest time of each step was tried; give pauses as "waits", or [] if the time decides nothing.';
  if (coverage.isNondeterministic)
    yield 'A context depends on something outside its machine, such as a counter of its module; keep that in the context.';
  for (const name of new Set([...members.values()].flatMap(({ skippedActions }) => [...skippedActions])))
    yield `The action "${name}" calls send() among other effects, so it was not run; send with sendTo, or in an action of its own.`;
  for (const name of Object.keys(options.fakes ?? {}))
    if (!used.has(name)) yield `No run started a promise "${name}", which has a fake; check its name.`;
}

function* boundsOf({ options, offered, limits, coverage, assumptions, inputs, main }: App): Generator<string> {
  const { maxEvents, maxValues = DEFAULT_VALUES, maxDepth = DEFAULT_RUN_LENGTH, waits } = options;
  const outside = [...new Set([...offered.root, ...offered.child])].sort();
  const withheld = [...offered.withheld].filter((type) => !outside.includes(type)).sort();
  yield `Outside events: ${outside.join(', ') || 'none'}.`;
  if (withheld.length > 0) yield `Not sent from outside: ${withheld.join(', ')}.`;
  if (maxEvents !== undefined) yield `A run has at most ${counted(maxEvents, 'event')} from outside or from callbacks.`;
  if (options.seeds) yield `A run has at most ${counted(maxDepth, 'step')}.`;
  yield `Values: ${counted(inputs.get(main)?.length ?? 0, 'input')}; for each event and result, its cases or up to ${counted(maxValues, 'sample')}.`;
  if (options.deploy)
    yield `Faults: at most ${counted(limits.crashes, 'crash', 'crashes')} and ${counted(limits.drops, 'dropped message')}; messages ${options.reorder ? 'may change' : 'keep'} their order.`;
  if (waits) yield `Pauses for code that reads the clock: ${waits.map((ms) => `${ms} ms`).join(', ') || 'none'}.`;
  if (coverage.drawsRandom) yield 'Random numbers follow one fixed sequence.';
  yield* assumptions;
}
