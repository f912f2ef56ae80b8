import { App } from '../../src/app/app.ts';
import { searchApp } from '../../src/app/check.ts';
import type { AppOptions, AppProperty } from '../../src/app/options.ts';
import type { MachineProperty } from '../../src/properties/property.ts';
import { explore } from '../../src/random/explore.ts';
import { DATA } from './data.ts';
import { hasChild, machineOf } from './machine.ts';
import type { Oracle } from './oracle.ts';
import { type Condition, ignores, outsideOf, type Plan, type Rule, STATUSES } from './plan.ts';
import type { Move } from './real-run.ts';

const RUN_LENGTH = 12;

interface View {
  readonly value: unknown;
  readonly context: unknown;
  readonly status: string;
  matches(state: string): boolean;
}

interface Failure {
  readonly property: string;
  readonly kind: string;
  readonly steps: readonly (Move & { readonly atMs?: number })[];
}

export interface Comparison {
  /** The tool's verdict for each rule, by name. */
  readonly verdicts: ReadonlyMap<string, string>;
  /** Where the tool disagrees with the oracle. */
  readonly faults: readonly string[];
}

const testOf = (plan: Plan, { context }: View) => DATA[plan.data].test(Object(context).data);
const json = JSON.stringify;
const casesOf = (plan: Plan) => ({
  ...(plan.features.includes('callback') && { actors: { ticks: { relay: [{ type: 'TICK' }], fail: [] } } }),
  ...(outsideOf(plan).includes('REPORT') &&
    !plan.infersStatuses && { events: { REPORT: STATUSES.map((status) => ({ status })) } }),
});
const search = (plan: Plan, options: AppOptions) =>
  searchApp(new App(machineOf(plan), { cases: casesOf(plan), ...options }));

function propertyOf(plan: Plan, { name, kind, when, goal, event, bound }: Rule): AppProperty {
  const ask =
    ({ states, test }: Condition) =>
    (view: View) =>
      states.some((state) => (plan.seed % 4 === 0 ? view.matches(state) : view.value === state)) &&
      (test === undefined || test === testOf(plan, view));
  const [isDue, holds] = [ask(when), ask(goal)];
  if (kind === 'always') return { name, kind, holds: (view) => !holds(view) };
  if (kind === 'sometimes' || kind === 'eventually') return { name, kind, holds };
  if (kind === 'step')
    return {
      name,
      kind,
      holds: (before, after, step) => !('send' in step && step.send.type === event && isDue(before) && holds(after)),
    };
  return { name, kind: 'leadsTo', when: isDue, holds, ...(kind !== 'leadsTo' && { [kind]: bound }) };
}

const propertiesOf = (plan: Plan) => plan.rules.map((rule) => propertyOf(plan, rule));

/** Returns two properties that record a random tool's first run. A state that follows no step starts a run. */
function recorder(plan: Plan) {
  const run: { move: Move; value: unknown; test: boolean }[] = [];
  let starts = 0;
  let hasEnded = false;
  let hasStepped = false;
  const onStep = (before: View, after: View, move: Move) => {
    // The tools try ignored events beside the run.
    const isIgnored = move.send && ignores(plan, before.value, move.send.type);
    if (starts === 1 && !hasEnded && !isIgnored && run.length < RUN_LENGTH)
      run.push({ move, value: after.value, test: testOf(plan, after) });
    hasEnded ||= after.status !== 'active';
    hasStepped = true;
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
  return { run, properties: [...properties, ...propertiesOf(plan)] };
}

function movesOf({ steps }: Failure): Move[] {
  let now = 0;
  return steps.flatMap((step) => {
    const end = now + (step.wait ?? 0);
    now = step.atMs ?? end;
    return [...(now > end ? [{ idle: now - end }] : []), ...('overdue' in step ? [] : [step])];
  });
}

async function falseAlarms(plan: Plan, oracle: Oracle, failures: readonly object[]): Promise<string[]> {
  const faults = [];
  for (const failure of failures as Failure[]) {
    const rule = plan.rules.find(({ name }) => name === failure.property);
    const { last, judge } = await oracle.repeat(movesOf(failure));
    if (rule ? judge(rule) === 'passes' : last.status !== 'error')
      faults.push(`false alarm: ${json(rule ?? failure.property)} in ${json(movesOf(failure))}`);
  }
  return faults;
}

/** Lists the rules that a random tool has passed, although its own run has one of the `outcomes`. */
async function missesInRun(
  plan: Plan,
  oracle: Oracle,
  run: ReturnType<typeof recorder>['run'],
  verdicts: Comparison['verdicts'],
  outcomes: readonly string[],
): Promise<string[]> {
  const passed = plan.rules.filter(({ name, kind }) => kind !== 'sometimes' && verdicts.get(name) === 'holds');
  const moves = run.map(({ move }) => move);
  const { last, judge } = await oracle.repeat(moves);
  const end = run.at(-1) ?? last;
  if (passed.length > 0 && (end.value !== last.value || end.test !== last.test))
    return [`wrong state: ${json(end)} instead of ${last.id} after ${json(moves)}`];
  return passed
    .filter((rule) => outcomes.includes(judge(rule)))
    .map((rule) => `missed: ${json(rule)} in ${json(moves)}`);
}

async function check(plan: Plan, oracle: Oracle): Promise<Comparison> {
  const { verdict, properties, failures } = await search(plan, {
    properties: propertiesOf(plan),
    maxStates: 300,
    ...((hasChild(plan) || plan.seed % 2 === 0) && { outside: outsideOf(plan) }),
    ...plan.options,
  });
  const verdicts = new Map(properties.map(({ name, verdict }) => [name, verdict]));
  const faults = await falseAlarms(plan, oracle, failures);
  for (const rule of plan.rules.filter(({ name }) => verdicts.get(name) === 'holds')) {
    const run = await oracle.violation(rule, rule.kind === 'sometimes' ? Infinity : plan.options.maxEvents);
    if (rule.kind === 'sometimes' ? !run : run) faults.push(`missed: ${json(rule)} in ${json(run ?? 'all runs')}`);
  }
  const passesErrors = verdict === 'holds' || verdicts.get('No errors are thrown') === 'holds';
  const error = passesErrors && (await oracle.violation(undefined, plan.options.maxEvents));
  return { verdicts, faults: error ? [...faults, `missed: an error in ${json(error)}`] : faults };
}

async function sim(plan: Plan, oracle: Oracle): Promise<Comparison> {
  const { run, properties } = recorder(plan);
  const result = await search(plan, {
    properties,
    outside: outsideOf(plan),
    seeds: { from: plan.seed, to: plan.seed },
    maxDepth: RUN_LENGTH,
    ...(plan.options.waits && { waits: plan.options.waits }),
  });
  const verdicts = new Map(result.properties.map(({ name, verdict }) => [name, verdict]));
  // No property sees the error that ends a run, so the recorder cannot tell that run from the searches after it.
  const hasThrown = result.failures.some(({ kind }) => kind === 'error');
  const misses = hasThrown ? [] : await missesInRun(plan, oracle, run, verdicts, ['violated', 'stuck']);
  return { verdicts, faults: [...misses, ...(await falseAlarms(plan, oracle, result.failures))] };
}

async function property(plan: Plan, oracle: Oracle): Promise<Comparison> {
  const { run, properties } = recorder(plan);
  const { checked, failures } = await explore(machineOf(plan), {
    properties: properties as MachineProperty[],
    seed: plan.seed,
    // fast-check keeps its first runs short.
    path: '100',
    runs: 1,
    values: casesOf(plan),
    length: RUN_LENGTH,
    roundTrip: false,
  });
  const verdicts = new Map(checked.map((name) => [name, 'holds']));
  for (const { property } of failures) verdicts.set(property, 'violated');
  const misses = await missesInRun(plan, oracle, run, verdicts, ['violated']);
  return { verdicts, faults: [...misses, ...(await falseAlarms(plan, oracle, failures))] };
}

/** For each command, a function that compares its verdicts with the oracle's. */
export const TOOLS = { check, sim, property };
