import { streamOf } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';
import { App } from '../../../src/app/model/app.ts';
import type { AppOptions, AppProperty, AppSnapshot, DeployedMachine } from '../../../src/app/model/options.ts';
import type { AppFailure } from '../../../src/app/model/result.ts';
import { searchApp } from '../../../src/check/check.ts';
import { propertyOf } from '../properties.ts';
import { advance, type Condition, type Move, movesOf, type Progress, type Random, type Rule } from '../rules.ts';
import { type Deployment, factsOf, isDisturbed, machineOf } from './plan.ts';
import { RealNodes } from './real-nodes.ts';

const RUNS = 20;
const RUN_LENGTH = 14;

const json = JSON.stringify;
const isUnaided = ({ send, crash, lose }: Move) => !(send ?? crash ?? lose);

/** Takes the given moves under the runtime, and then random ones that `isAllowed`. */
async function realRun(plan: Deployment, random: Random, given: readonly Move[] = [], isAllowed = (_: Move) => true) {
  const nodes = new RealNodes(plan);
  const moves: Move[] = [];
  try {
    const states = [factsOf(await nodes.start())];
    while (moves.length < given.length + RUN_LENGTH) {
      // A crash is possible from the start, and would mostly come before anything else.
      const order = random.shuffle(nodes.moves.filter(isAllowed));
      const move = given[moves.length] ?? order.find(({ crash }) => !crash || random.chance(0.4)) ?? order[0];
      if (!move) break;
      moves.push(move);
      states.push(factsOf(await nodes.take(move)));
    }
    const progressOf = (rule: Rule, length = moves.length) =>
      states
        .slice(0, length + 1)
        .reduce<Progress>((progress, at, i) => advance(rule, progress, at, states[i - 1], moves[i - 1]), 'met');
    return { moves, states, progressOf, isAtRest: !nodes.moves.some(isUnaided) };
  } finally {
    await nodes.stop();
  }
}

function questionOf({ states, test }: Condition) {
  const isIn = ({ machines }: AppSnapshot) =>
    Object.values(machines).some(({ value }) => states.includes(String(value)));
  return test ? (view: AppSnapshot) => isIn(view) && Object.values(view.machines).some(isDisturbed) : isIn;
}

function search(plan: Deployment, options: AppOptions) {
  const deploy = plan.members.map((member): DeployedMachine => {
    const { name, persist } = member;
    const machine = machineOf(plan, member);
    if (plan.layout !== 'entities') return { machine, address: name, persist };
    return { machine, entity: machine.id, ...((machine.id === 'p' || plan.creation === 'start') && { id: '1' }) };
  });
  const properties = [...plan.rules.map((rule) => propertyOf(rule, questionOf)), ...(options.properties ?? [])];
  const common = { ...plan.options, deploy, outside: ['GO'], maxValues: 1, maxStates: 1_500 };
  return searchApp(new App(deploy[0]?.machine as AnyStateMachine, { ...common, ...options, properties }));
}

/**
 * Repeats a reported run under the runtime.
 * If the run is said to be stuck, random further moves must not reach the goal.
 */
async function falseAlarms(
  plan: Deployment,
  random: Random,
  { property, steps, message }: AppFailure,
): Promise<string[]> {
  const rule = plan.rules.find(({ name }) => name === property);
  const moves = movesOf(steps);
  const fault = `false alarm: ${json(rule ?? property)} in ${json(moves)}`;
  const run = await realRun(plan, random, moves, isUnaided).catch(String);
  if (typeof run === 'string') return [`${fault}: ${run}`];
  if (!rule || run.progressOf(rule, moves.length) === 'violated') return [];
  const isStuck = run.states.every((_, at) => at < moves.length || run.progressOf(rule, at) !== 'met');
  return isStuck && message.includes('can make it hold') ? [] : [fault];
}

/** Compares `check` and `sim` with runs under the runtime. Returns the disagreements, and names what was covered. */
export async function compareDeployed(plan: Deployment): Promise<{ faults: string[]; covered: string[] }> {
  const random = streamOf(plan.seed, 'runs');
  const seen = new Set<string>();
  const recorder: AppProperty = {
    name: 'Records',
    kind: 'always',
    holds: ({ machines }) => !!seen.add(factsOf(Object.values(machines)).id),
  };
  // The recorder reads each context, so without it the check can leave more out.
  const { properties, failures } = await search(plan, { properties: plan.seed % 4 === 3 ? [] : [recorder] });
  const holds = ({ name }: { name: string }) =>
    properties.some((each) => each.name === name && each.verdict === 'holds');
  const faults: string[] = [];
  const covered = plan.rules.filter(holds).map(() => 'holds');
  for (let count = 0; count < RUNS && (holds(recorder) || plan.rules.some(holds)); count++) {
    const { moves, states, progressOf, isAtRest } = await realRun(plan, random);
    const unseen = states.findIndex(({ id }) => holds(recorder) && !seen.has(id));
    if (unseen >= 0) faults.push(`missed: the state ${states[unseen]?.id} after ${json(moves.slice(0, unseen))}`);
    for (const rule of plan.rules.filter((each) => holds(each) && each.kind !== 'sometimes'))
      if (progressOf(rule) === 'violated' || (isAtRest && rule.kind !== 'eventually' && progressOf(rule) !== 'met'))
        faults.push(`missed: ${json(rule)} in ${json(moves)}`);
    covered.push(plan.layout, ...moves.flatMap((move) => namesOf(plan, move)));
    covered.push(...states.flatMap(({ id }) => id.match(/(ENTITY|EVENT)_[A-Z_]+/g) ?? []));
  }
  if (plan.layout === 'two nodes') {
    const sim = await search(plan, { seeds: { from: plan.seed, to: plan.seed }, maxDepth: RUN_LENGTH });
    for (const failure of [...failures, ...sim.failures]) {
      faults.push(...(await falseAlarms(plan, random, failure)));
      covered.push(failure.seed === undefined ? 'check violated' : 'sim violated');
    }
  }
  return { faults: faults.slice(0, 2), covered: [...new Set(covered)] };
}

function namesOf({ layout, members }: Deployment, move: Move): string[] {
  if (move.restart && layout === 'entities') return ['crash of entities'];
  const crashed = members.filter(({ name }) => name.endsWith(`@${move.restart}`));
  return [
    ...crashed.map(({ persist }) => (persist ? 'crash with persist' : 'crash without persist')),
    ...['deliver', 'lose', 'fire', 'done', 'fail'].filter((kind) => kind in move),
    ...(move.nth ? ['reorder'] : []),
  ];
}
