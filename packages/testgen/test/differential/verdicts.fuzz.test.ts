/** @module-tag slow */

import { expect, it } from 'vitest';
import { runCampaign } from './campaign.ts';
import { checkInStages, TOOLS } from './compare.ts';
import { DATA } from './data.ts';
import { compareDeployed } from './deployed/compare.ts';
import { LAYOUTS, randomDeployment } from './deployed/plan.ts';
import { NOISES, TEMPLATES } from './flows.ts';
import { compareGrowth, randomGrowth } from './growing.ts';
import { subjectOf } from './machine.ts';
import { compareNames, randomNames } from './names.ts';
import { narrowPlan, READERS } from './narrow-plan.ts';
import { type Edge, Oracle } from './oracle.ts';
import { PAYLOADS } from './payloads.ts';
import { FEATURES, OPTIONS, type Plan, randomPlan, sourceOf } from './plan.ts';
import { untimed } from './readings.ts';
import { type Move, RULES } from './rules.ts';
import { compareSpellings, ROLES, randomSpellings } from './spellings.ts';

/** Lists the ingredients of a plan that have an effect in a real step. */
function ingredientsOf(plan: Plan, { from, move, to }: Edge): unknown[] {
  if (from.id === to.id) return [move.isIgnored && 'ignored event'];
  const [branch] = plan.states[from.states[0] as string]?.[move.send?.type ?? ''] ?? [];
  const [next = 0, second] = from.timers;
  return [
    to.test && sourceOf(plan),
    move.fire && ['timer', next === second && 'simultaneous timers', next < 0 && 'late timer'],
    move.done && 'promise',
    move.effect && ['fake', move.abandoned && 'abandoned call'],
    move.relay && 'callback',
    move.send?.type === 'ASK' && branch?.action,
    move.send?.type === 'REPORT' && 'payload',
    branch?.target === 'history' && to.states[0] === 's2' && 'history',
    branch?.target === 'end' && to.states[0] === 's3' && 'nested',
    to.states[1] === 't1' && 'parallel',
    to.status === 'error' && 'throw',
    to.status === 'done' && 'final',
  ].flat();
}

async function compareTools(plan: Plan) {
  const subject = subjectOf(plan);
  const oracle = await Oracle.of(subject);
  const ingredients = oracle.edgesWithin().flatMap((edge) => ingredientsOf(plan, edge));
  const covered = [...ingredients.filter(Boolean).map(String), ...Object.keys(plan.options)];
  const rules = plan.rules.map((rule) => oracle.withTightBound(rule, plan.options.maxEvents));
  const faults = [];
  for (const [tool, compare] of Object.entries(TOOLS)) {
    const result = await compare({ ...subject, plan: { ...plan, rules } }, oracle);
    for (const { name, kind } of plan.rules)
      if (result.verdicts.has(name)) covered.push(`${tool} ${kind} ${result.verdicts.get(name)}`);
    faults.push(...result.faults.map((fault) => `${tool}: ${fault}`));
  }
  return { covered, faults };
}

const verdictsOf = (tool: string) => [
  ...RULES.map((kind) => `${tool} ${kind} holds`),
  ...RULES.map((kind) => `${tool} ${kind} ${kind === 'sometimes' ? 'unknown' : 'violated'}`),
];

it('check, sim and property agree with real runs of random machines', { tags: 'exhaustive' }, () =>
  runCampaign({
    seeds: [
      10, 24, 250, 252, 271, 280, 303, 304, 316, 327, 331, 334, 343, 363, 854606746, 1221327725, 110290799, 110291592,
      460141349,
    ],
    runs: 24,
    share: 0.25,
    required: [
      ...FEATURES,
      ...OPTIONS,
      'ignored event',
      'simultaneous timers',
      'late timer',
      'abandoned call',
      ...Object.keys(TOOLS).flatMap(verdictsOf),
    ],
    rare: [...Object.keys(DATA), 'counter', 'coin'],
    planOf: randomPlan,
    compare: compareTools,
  }),
);

it.each([724670065, 724670312])('tells a run of sim from the searches that follow it, for seed %i', async (seed) => {
  expect((await compareTools(randomPlan(seed))).faults).toEqual([]);
});

it('does not count a rule as checked that `property` has seen broken on a guess', async () => {
  expect((await compareTools(randomPlan(854440696))).faults).toEqual([]);
});

it('knows from real runs that a promise whose state is not entered again fails only once', async () => {
  const plan = randomPlan(724670065);
  const oracle = await Oracle.of(subjectOf(plan));
  const read = (moves: Move[]) => moves.map((move) => untimed(plan, oracle, move));
  expect(oracle.judge(undefined, read([{ fail: 'load' }, { wait: 0 }]))).toEqual(['passes']);
  expect(oracle.judge(undefined, read([{ fail: 'load' }, { wait: 0 }, { fail: 'load' }]))).toEqual([]);
});

it('the stages of a check without limits agree with real runs', () =>
  runCampaign({
    seeds: [],
    runs: 6,
    share: 0.15,
    required: ['holds', 'passed', 'violated'],
    rare: [],
    planOf: (seed) => (seed % 3 === 0 ? narrowPlan(seed) : randomPlan(seed)),
    async compare(plan) {
      const subject = subjectOf(plan);
      const { verdicts, faults } = await checkInStages(subject, await Oracle.of(subject));
      return { faults, covered: [...verdicts.values()] };
    },
  }));

it('a small model covers all runs within its printed bounds', () =>
  runCampaign({
    seeds: [],
    runs: 15,
    share: 0.1,
    required: ['holds within bounds', 'violated'],
    rare: [],
    planOf: randomGrowth,
    compare: compareGrowth,
  }));

const templateName = (index: number) => `template ${index}`;

async function compareReductions(plan: Plan) {
  const { data, options, states, payload } = plan;
  const subject = subjectOf(plan);
  const { verdicts, faults } = await TOOLS.check(subject, await Oracle.of(subject));
  if (typeof data === 'string')
    return { faults, covered: states.s0?.REPORT ? [payload, `value ${verdicts.get('Never s1')}`] : [data] };
  // No run reaches `s3`. With noise and without a bound, only a check that leaves the noise out can prove that.
  const isReduced = verdicts.get('Never s3') === 'holds' && !options.maxEvents && !options.draws;
  const covered = [
    `${data.source} source`,
    verdicts.get('Never s1') === 'violated' && plan.reader,
    data.noise && isReduced && `${data.noise} left out`,
    data.throws && `unread field ${verdicts.get('No errors are thrown')}`,
    data.code.includes('z.toFixed') && `constant ${verdicts.get('No errors are thrown')}`,
    ...data.templates.map(templateName),
  ];
  return { faults, covered: covered.filter(Boolean).map(String) };
}

it('check leaves out no context and no value that decides a verdict', () =>
  runCampaign({
    seeds: [
      25, 34, 35, 38, 42, 56, 57, 65, 72, 73, 81, 86, 88, 89, 90, 96, 97, 100, 112, 113, 121, 122, 123, 125, 128, 129,
    ],
    runs: 80,
    share: 0.2,
    required: [
      ...Object.keys({ ...DATA, ...PAYLOADS, ...READERS }),
      ...Object.keys(NOISES).map((noise) => `${noise} left out`),
      ...['coin source', 'clock source', 'value violated', 'unread field violated', 'constant violated'],
    ],
    rare: [...TEMPLATES.keys()].map(templateName),
    planOf: narrowPlan,
    compare: compareReductions,
  }));

it('check gives equivalent spellings of a function the same verdict', () =>
  runCampaign({
    seeds: [],
    runs: 20,
    share: 0.1,
    required: [...Object.keys(ROLES), 'holds', 'violated', 'unknown'],
    rare: [],
    planOf: randomSpellings,
    compare: compareSpellings,
  }));

it('check gives the same verdict after the fields are renamed', () =>
  runCampaign({
    seeds: [],
    runs: 20,
    share: 0.05,
    required: ['holds', 'violated', 'unknown', 'guess'],
    rare: [],
    planOf: randomNames,
    compare: compareNames,
  }));

it('check and sim agree with the runtime on random deployments', () =>
  runCampaign({
    seeds: [14, 20, 42, 71, 176271016, 1096034379, 1627371618],
    runs: 8,
    share: 0.15,
    required: [
      ...Object.keys(LAYOUTS),
      ...['holds', 'check violated', 'sim violated', 'deliver', 'lose', 'fire', 'done', 'fail'],
      ...['crash with persist', 'crash without persist', 'crash of entities'],
    ],
    rare: ['reorder', 'ENTITY_DONE', 'ENTITY_NOT_FOUND', 'EVENT_REFUSED'],
    planOf: randomDeployment,
    compare: compareDeployed,
  }));
