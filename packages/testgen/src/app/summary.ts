import { machineAndDescendants, truncateText } from '@synod/protocol/internal';
import { NO_ERRORS } from '../properties/errors.ts';
import type { CallerSource } from '../steps/subject.ts';
import { type App, DEFAULT_VALUES } from './app.ts';
import { confirmSuspect } from './confirm.ts';
import { counted } from './describe.ts';
import { NO_STOPPED_RECEIVERS } from './draft.ts';
import { NO_DEADLOCK, NO_LOOPS } from './goals.ts';
import { gapOfGuessedValue, withInventedEventNote } from './guesses.ts';
import { noteMissingImplementations } from './implementations.ts';
import { DEFAULT_RUN_LENGTH } from './random-runs.ts';
import type { AppResult } from './result.ts';
import type { Suspect } from './search.ts';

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
    .flatMap((suspect) => {
      const gap = gapOfGuessedValue(app, suspect);
      if (gap) app.gaps.add(gap);
      return gap ? [] : (confirmSuspect(app, suspect) ?? []);
    })
    .map((failure) => withInventedEventNote(app, failure))
    .sort((a, b) => names.indexOf(a.property) - names.indexOf(b.property));
  const isViolated = (name: string) => failures.some(({ property }) => property === name);
  const unused = app.properties
    .filter((each) => !app.used.has(each))
    .map(({ name }) => [name, `No run satisfied or violated "${name}"; give cases that lead there.`] as const);
  const undecided = new Map([...unused, ...app.undecided].filter(([name]) => !isViolated(name)));
  noteMissingImplementations(app);
  const general = [...app.gaps, ...gapsOf(app)];
  const gaps = [...general, ...undecided.values()];
  const unreached = [...app.members.values()].flatMap(({ machine }) =>
    machineAndDescendants(machine).flatMap((each) => app.coverage.unreached(each, each !== machine)),
  );
  return {
    verdict: failures.length > 0 ? 'violated' : gaps.length > 0 ? 'unknown' : 'holds',
    failures,
    properties: names.map((name) => ({
      name,
      verdict: isViolated(name) ? 'violated' : general.length > 0 || undecided.has(name) ? 'unknown' : 'holds',
    })),
    states,
    steps,
    ...(runs !== undefined && { runs }),
    bounds: [...boundsOf(app), ...(isViolated(NO_ERRORS) ? app.main.payloads.notes : [])],
    gaps,
    unreached: [...new Set(unreached)],
  };
}

function* gapsOf({ coverage, options, members, used, relevance }: App): Generator<string> {
  if (coverage.steps === 0) yield 'No step was possible; list the events that come from outside in "outside".';
  if (coverage.readsClock && relevance.needsClock && !options.waits)
    yield 'The app reads the clock, and only the earliest time of each step was tried; give pauses as "waits", or [] if the time decides nothing.';
  if (coverage.drawsRandom && relevance.needsRandom && !options.draws)
    yield 'The app draws random numbers, and only one sequence was tried; give the number of sequences as "draws", or 1 if they only make ids.';
  if (coverage.longestDelayMs >= 2 ** 31 && !options.deploy)
    yield `A delay of ${coverage.longestDelayMs} ms is over the 24.8 days that setTimeout allows, so it fires at once; split it, or set "deploy" if Synod's runtime runs the machine.`;
  if (coverage.isNondeterministic)
    yield 'A context depends on something outside its machine, such as a counter of its module; keep that in the context.';
  yield* new Set([...members.values()].flatMap(({ gaps, callers }) => [...gaps, ...(callers?.gaps ?? [])]));
  for (const name of Object.keys(options.fakes ?? {}))
    if (!used.has(name)) yield `No run started a promise "${name}", which has a fake; check its name.`;
}

const describeCallers = ({ isGiven, known }: CallerSource): string =>
  `Callers: each outside event comes from ${isGiven ? counted(known.length, 'given caller') : 'callers inferred from the code'}, and without a caller.`;

function* boundsOf({
  options,
  members,
  limits,
  coverage,
  assumptions,
  inputs,
  main,
  relevance,
}: App): Generator<string> {
  const { maxEvents, maxValues = DEFAULT_VALUES, maxDepth = DEFAULT_RUN_LENGTH, waits, draws } = options;
  const all = [...members.values()];
  const outside = [...new Set(all.flatMap((member) => member.outside.offered))].sort();
  const withheld = [...new Set(all.flatMap((member) => [...member.outside.withheld]))]
    .filter((type) => !outside.includes(type))
    .sort();
  yield `Outside events: ${outside.join(', ') || 'none'}.`;
  if (withheld.length > 0) yield `Not sent from outside: ${withheld.join(', ')}.`;
  if (maxEvents !== undefined) yield `A run has at most ${counted(maxEvents, 'event')} from outside or from callbacks.`;
  if (options.seeds) yield `A run has at most ${counted(maxDepth, 'step')}.`;
  yield `Values: ${counted(inputs.get(main)?.length ?? 0, 'input')}; for each event and result, its cases, or up to ${counted(maxValues, 'sample')} and those that guards need.`;
  yield* new Set(all.flatMap(({ callers }) => (callers ? describeCallers(callers) : [])));
  const throwing = [...new Set(all.flatMap(({ payloads }) => payloads.slots.namesWithSamplesLeftOut()))].sort();
  if (throwing.length > 0)
    yield `Guessed samples on which a guard or assignment throws were not tried; give cases for ${throwing.join(', ')}.`;
  if (options.deploy)
    yield `Faults: at most ${counted(limits.crashes, 'crash', 'crashes')} and ${counted(limits.drops, 'dropped message')}; messages ${options.reorder ? 'may change' : 'keep'} their order.`;
  if (waits) yield `Pauses for code that reads the clock: ${waits.map((ms) => `${ms} ms`).join(', ') || 'none'}.`;
  if (draws) yield `Random numbers: ${counted(draws, 'sequence')} for each step that draws.`;
  if (options.lateMs) yield `Timers fire up to ${options.lateMs} ms late.`;
  else if (coverage.hasTimers) yield 'Timers fire on time; "lateMs" lets them be late.';
  if (coverage.skippedActions.size > 0)
    yield `Custom actions that were not run: ${truncateText([...coverage.skippedActions].sort().join(', '), 200)}.`;
  if (relevance.leftOut.length > 0)
    yield `Context that decides nothing, and was left out: ${truncateText(relevance.leftOut.join(', '), 300)}.`;
  yield* assumptions;
}
