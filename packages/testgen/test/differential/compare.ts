import { App, type AppHooks } from '../../src/app/model/app.ts';
import type { AppOptions, AppProperty, AppSnapshot } from '../../src/app/model/options.ts';
import { searchApp } from '../../src/check/check.ts';
import type { MachineProperty } from '../../src/properties/property.ts';
import { explore } from '../../src/random/explore.ts';
import { contradictionsIn, falseDefectsIn } from './grades.ts';
import { leavesOf, type Subject } from './machine.ts';
import { Oracle, type Outcome, type Reading } from './oracle.ts';
import { carrierOf, ignores, outsideOf, type Plan, payloadOf } from './plan.ts';
import { propertiesOf } from './properties.ts';
import { timed, untimed } from './readings.ts';
import { type Facts, type Move, movesOf } from './rules.ts';

const RUN_LENGTH = 12;

interface Failure {
  readonly property: string;
  readonly kind: string;
  readonly place?: string;
  readonly steps: readonly object[];
}

export interface Comparison {
  /** The tool's verdict for each rule, by name. */
  readonly verdicts: ReadonlyMap<string, string>;
  /** Where the tool disagrees with the oracle. */
  readonly faults: readonly string[];
}

const json = JSON.stringify;
const handles = ({ states }: Plan, type: string) => Object.values(states).some((each) => type in each);
const casesOf = ({ plan, data }: Subject) => ({
  actors: {
    ...(plan.features.includes('callback') && { ticks: { relay: [{ type: 'TICK' }], fail: [] } }),
    ...(handles(plan, 'onDone') && { load: { done: [1] } }),
  },
  events: {
    ...(plan.hasCases && handles(plan, carrierOf(plan)) && { [carrierOf(plan)]: payloadOf(plan).values as never[] }),
    ...(handles(plan, 'PONG') && { PONG: [] }),
    ...(handles(plan, 'TICK') && { TICK: [] }),
    ...(data.on && { STORE: [] }),
  },
});

const FAKES: AppOptions = {
  shared: { isCharged: false },
  fakes: {
    load({ input, shared }) {
      const account = Object(shared);
      account.isCharged = !account.isCharged;
      return input ?? account.isCharged;
    },
  },
};

/** With so little work, even a small machine goes through all stages of a check. */
export const LITTLE_WORK = {
  complete: 4,
  completeValues: 100_000,
  chart: 3_000,
  values: 20_000,
  model: 4_000,
  random: 600,
  all: 100_000,
};

async function search(subject: Subject, options: AppOptions, hooks?: AppHooks) {
  const { plan, machine } = subject;
  const given = {
    cases: casesOf(subject),
    ...(plan.features.includes('fake') && FAKES),
    maxStates: 200,
    ...plan.options,
  };
  const result = await searchApp(new App(machine, { ...given, ...options }, hooks), LITTLE_WORK);
  return { ...result, verdicts: new Map(result.properties.map(({ name, verdict }) => [name, verdict])) };
}

/** Adds two properties that record a random tool's first run. A state that follows no step starts a run. */
function recorder(subject: Subject) {
  const run: { move: Move; states: readonly string[]; test: boolean }[] = [];
  const { maxEvents = Infinity, waits } = subject.plan.options;
  let starts = 0;
  let hasEnded = false;
  let hasStepped = false;
  const onStep = (before: AppSnapshot, after: AppSnapshot, move: Move) => {
    // The tools try ignored events beside the run.
    const isIgnored = move.send && ignores(subject.plan, leavesOf(before.value), move.send.type);
    // After a short run, `sim` searches on from its states.
    hasEnded ||=
      run.filter(({ move }) => move.send ?? move.relay ?? (waits && move.wait)).length >= maxEvents ||
      (run.length > 0 && json(leavesOf(before.value)) !== json(run.at(-1)?.states));
    if (starts === 1 && !hasEnded && !isIgnored && run.length < RUN_LENGTH)
      run.push({ move, states: leavesOf(after.value), test: subject.data.test(after) });
    hasEnded ||= after.status !== 'active';
    // No new state follows an event that `property` tries beside the run.
    hasStepped ||= before !== after;
    return true;
  };
  const onState = () => {
    if (!hasStepped) starts++;
    hasStepped = false;
    return true;
  };
  const properties: AppProperty[] = [
    { name: 'Records steps', kind: 'step', holds: (before, after, step) => onStep(before, after, step as Move) },
    { name: 'Records starts', kind: 'always', holds: onState },
  ];
  let end: { readonly past: object; readonly length: number } | undefined;
  // A search may start in an earlier state of the run, which a property cannot tell from the last one if both have the
  // same value. The hook comes after the properties, so it takes such a step back.
  const hooks: AppHooks = {
    onStep(before, { step, state }) {
      if (step && end && before.run !== end.past) {
        run.length = end.length;
        hasEnded = true;
      }
      end = { past: state.run, length: run.length };
    },
  };
  return { run, hooks, properties: [...properties, ...propertiesOf(subject)] };
}

function falseAlarms(plan: Plan, oracle: Oracle, failures: readonly Failure[]): string[] {
  return failures.flatMap(({ property, kind, steps, place = '' }) => {
    const rule = plan.rules.find(({ name }) => name === property);
    const run = movesOf(steps).map((move) => timed(plan, oracle, move));
    if (kind === 'stuck') {
      const ends = oracle.judge(undefined, [...run, (at) => (oracle.isStuckIn(place, at) ? [[]] : [])]);
      return ends.length > 0 ? [] : `false alarm: ${place} is stuck after ${json(movesOf(steps))}`;
    }
    // Only the end of a random machine stops a receiver.
    const isReal =
      kind === 'stopped'
        ? oracle.judge(undefined, [...run, ({ status }) => (status === 'done' ? [[]] : [])]).length > 0
        : oracle.judge(rule, run).some((outcome) => outcome !== 'passes');
    return isReal ? [] : `false alarm: ${json(rule ?? property)} in ${json(movesOf(steps))}`;
  });
}

/** Lists the rules that a random tool has passed, although its own run has one of the `outcomes`. */
function missesInRun(
  plan: Plan,
  oracle: Oracle,
  run: ReturnType<typeof recorder>['run'],
  verdicts: Comparison['verdicts'],
  { read, outcomes }: { read: typeof timed; outcomes: readonly Outcome[] },
): string[] {
  const passed = plan.rules.filter(({ name, kind }) => kind !== 'sometimes' && verdicts.get(name) === 'holds');
  const readings = run.flatMap(({ move, states, test }): Reading[] => [
    read(plan, oracle, move),
    (at) => (json([at.states, at.test]) === json([states, test]) ? [[]] : []),
  ]);
  if (passed.length > 0 && oracle.judge(undefined, readings).length === 0) return [`impossible run: ${json(run)}`];
  return passed
    .filter((rule) => oracle.judge(rule, readings).every((each) => outcomes.includes(each)))
    .map((rule) => `missed: ${json(rule)} in ${json(run)}`);
}

/** Returns a property that stands for all `step` properties over states: it records each step a check shows it. */
function stepRecorder({ plan, data }: Subject) {
  const seen = new Set<string>();
  // It reads no more of the context than the rules do.
  const readsTest = plan.rules.some(({ goal }) => goal.test !== undefined);
  const test = readsTest ? data.test : () => false;
  const ofView = (view: AppSnapshot) => `${leavesOf(view.value)} ${test(view)} ${!!Object(view.shared).isCharged}`;
  const ofFacts = (facts: Facts) => `${facts.states} ${readsTest && facts.test} ${facts.isCharged}`;
  const property: AppProperty = {
    name: 'Records steps',
    kind: 'step',
    holds: (before, after, step) => !!seen.add(`${ofView(before)}, ${Object(step).send?.type}, ${ofView(after)}`),
  };
  const unseenIn = (oracle: Oracle) =>
    oracle
      .edgesWithin(plan.options.maxEvents)
      .filter(({ from, move, to }) => to.status !== 'error' && (move.isIgnored || ofFacts(from) !== ofFacts(to)))
      .map(({ from, move, to }) => `${ofFacts(from)}, ${move.send?.type}, ${ofFacts(to)}`)
      .find((step) => !seen.has(step));
  return { property, unseenIn };
}

/** An error may end a stuck run, and a check may report that instead. */
function missedStuckStates({ states, options }: Plan, oracle: Oracle): string[] {
  return Object.keys(states)
    .filter((id) => states[id]?.onDone?.some(({ target }) => target))
    .filter((id) => oracle.edgesWithin(options.maxEvents).some(({ to }) => oracle.isStuckIn(id, to)))
    .filter(() => !oracle.violation(undefined))
    .map((id) => `missed: ${id} is stuck`);
}

async function check(subject: Subject, oracle: Oracle, limits: object = {}): Promise<Comparison> {
  const { plan } = subject;
  const { property, unseenIn } = stepRecorder(subject);
  const properties = [...propertiesOf(subject), ...(plan.rules.some(({ kind }) => kind === 'step') ? [property] : [])];
  const result = await search(subject, { properties, ...limits });
  const { verdicts, failures, doubts, warnings, bounds } = result;
  const faults = [
    ...falseAlarms(plan, oracle, failures),
    ...contradictionsIn(result),
    ...(await falseDefectsIn(subject, oracle, result)),
  ];
  // `growing.ts` judges a verdict within bounds.
  if (bounds.some((each) => each.startsWith('Small model'))) return { verdicts, faults };
  // No search can invert the checksum, so the check must name it as an assumption.
  if (bounds.some((each) => /^No sample makes.*checksum/.test(each))) return { verdicts, faults };
  const unseen = verdicts.get(property.name) === 'holds' && unseenIn(oracle);
  if (unseen) faults.push(`missed: the step ${unseen}`);
  for (const rule of plan.rules.filter(({ name }) => verdicts.get(name) === 'holds')) {
    const run = oracle.violation(rule, rule.kind === 'sometimes' ? Infinity : plan.options.maxEvents);
    if (rule.kind === 'sometimes' ? !run : run) faults.push(`missed: ${json(rule)} in ${json(run ?? 'all runs')}`);
  }
  const isQuiet = doubts.length + warnings.length === 0 && !bounds.some((each) => each.includes('a way out'));
  if (isQuiet && verdicts.get('No state is stuck') === 'holds') faults.push(...missedStuckStates(plan, oracle));
  const error = verdicts.get('No errors are thrown') === 'holds' && oracle.violation(undefined, plan.options.maxEvents);
  return { verdicts, faults: error ? [...faults, `missed: an error in ${json(error)}`] : faults };
}

/** Runs `check` without limits, and with one rule. The violation of another rule would end it after two stages. */
export function checkInStages(subject: Subject, oracle: Oracle): Promise<Comparison> {
  const { rules, seed, options } = subject.plan;
  const { maxEvents: _, ...unlimited } = options;
  const plan = { ...subject.plan, options: unlimited, rules: rules.filter((_, at) => at === seed % rules.length) };
  return check({ ...subject, plan }, oracle, { maxStates: undefined });
}

async function sim(given: Subject, oracle: Oracle): Promise<Comparison> {
  // Shrinking a stuck run is slow, so each machine gets every second rule.
  const plan = { ...given.plan, rules: given.plan.rules.filter((_, index) => (index + given.plan.seed) % 2 === 0) };
  const subject = { ...given, plan };
  const { run, hooks, properties } = recorder(subject);
  const seeds = { from: plan.seed, to: plan.seed };
  const result = await search(
    subject,
    { properties, seeds, maxDepth: RUN_LENGTH, outside: outsideOf(plan), ignore: [] },
    hooks,
  );
  const { verdicts, failures } = result;
  // No property sees the error that ends a run, so the recorder cannot tell that run from the searches after it.
  const misses = failures.some(({ kind }) => kind === 'error')
    ? []
    : missesInRun(plan, oracle, run, verdicts, { read: untimed, outcomes: ['violated', 'stuck'] });
  return { verdicts, faults: [...misses, ...falseAlarms(plan, oracle, failures), ...contradictionsIn(result)] };
}

async function property(given: Subject, known: Oracle): Promise<Comparison> {
  // This command has neither fakes nor the options of a check.
  const plan = { ...given.plan, features: given.plan.features.filter((each) => each !== 'fake'), options: {} };
  const subject = { ...given, plan };
  const isSame = !given.plan.features.includes('fake') && outsideOf(plan).length === outsideOf(given.plan).length;
  const oracle = isSame ? known : await Oracle.of(subject);
  const { run, properties } = recorder(subject);
  const { checked, failures } = await explore(subject.machine, {
    properties: properties as MachineProperty[],
    seed: plan.seed,
    // fast-check keeps its first runs short.
    path: '100',
    runs: 1,
    values: casesOf(subject),
    length: RUN_LENGTH,
    roundTrip: false,
  });
  const verdicts = new Map(plan.rules.map(({ name }) => [name, checked.includes(name) ? 'holds' : 'unknown']));
  for (const { property } of failures) verdicts.set(property, 'violated');
  const misses = missesInRun(plan, oracle, run, verdicts, { read: timed, outcomes: ['violated'] });
  return { verdicts, faults: [...misses, ...falseAlarms(plan, oracle, failures)] };
}

/** For each command, a function that compares its verdicts with the oracle's. */
export const TOOLS = { check, sim, property };
