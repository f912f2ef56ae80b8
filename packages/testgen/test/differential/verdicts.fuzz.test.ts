import { fuzzRuns } from '@synod/test-support/fuzz';
import { expect, it } from 'vitest';
import { TOOLS } from './compare.ts';
import { DATA } from './data.ts';
import { isKnownFalseAlarm, isKnownMiss, KNOWN_MISSES } from './known-misses.ts';
import { Oracle } from './oracle.ts';
import { FEATURES, type Plan, RULES, randomPlan } from './plan.ts';

/** A short run goes on until it has covered `REQUIRED`, for at most this many machines. */
const MAX_MACHINES = 200;

const REQUIRED = [
  ...Object.keys(DATA),
  ...FEATURES,
  ...['ignored event', 'maxEvents', 'maxDepth', 'first', 'waits'],
  ...Object.keys(TOOLS).flatMap((tool) => [
    `${tool} sometimes unknown`,
    ...RULES.map((kind) => `${tool} ${kind} holds`),
    ...RULES.filter((kind) => kind !== 'sometimes').map((kind) => `${tool} ${kind} violated`),
  ]),
];

function* seeds(hasGaps: () => boolean): Generator<number> {
  const { seed, numRuns } = fuzzRuns(54);
  const minutes = Number(process.env.FUZZ_MINUTES ?? 0);
  const end = performance.now() + minutes * 60_000;
  const isDue = (count: number) => (minutes ? performance.now() < end : count < numRuns);
  for (let count = 0; isDue(count) || (count < MAX_MACHINES && hasGaps()); count++) yield seed + count;
}

/** Lists the options of a plan, and the ingredients that have an effect in its real runs. */
function ingredientsOf(plan: Plan, { edges }: Oracle): string[] {
  const found = edges.flatMap(({ from, move, to }) => {
    if (from.id === to.id) return [move.isIgnored && 'ignored event'];
    return [
      to.test && plan.data,
      move.fire && 'timer',
      move.done && 'promise',
      move.relay && 'callback',
      move.send?.type === 'ASK' && Object(plan.states[from.value]).ASK[0].action,
      move.send?.type === 'REPORT' && 'payload',
      to.status === 'error' && 'throw',
      to.status === 'done' && 'final',
    ];
  });
  return [...new Set(found.filter(Boolean)), ...Object.keys(plan.options)];
}

it('check, sim and property agree with real runs of random machines', async () => {
  const covered = new Map<string, number>();
  const count = (name: string) => covered.set(name, (covered.get(name) ?? 0) + 1);
  const disagreements: string[] = [];
  const gaps = () => REQUIRED.filter((name) => !covered.has(name));
  for (const seed of seeds(() => gaps().length > 0)) {
    const plan = randomPlan(seed);
    const oracle = await Oracle.of(plan);
    for (const name of ['machines', ...ingredientsOf(plan, oracle)]) count(name);
    for (const [tool, compare] of Object.entries(TOOLS)) {
      if (isKnownMiss(tool, plan)) continue;
      const where = `${tool} with FUZZ_SEED=${seed}, on ${JSON.stringify({ ...plan, rules: undefined })}`;
      const { verdicts, faults } = await compare(plan, oracle).catch((cause) => {
        throw new Error(where, { cause });
      });
      for (const { name, kind } of plan.rules) count(`${tool} ${kind} ${verdicts.get(name) ?? 'unknown'}`);
      const unexpected = faults.filter((fault) => !isKnownFalseAlarm(fault, plan));
      if (unexpected.length > 0) disagreements.push([where, ...unexpected].join('\n'));
    }
  }
  const counts = [...covered].map(([name, times]) => `${name}: ${times}`);
  process.stdout.write(`The differential test covered ${counts.sort().join(', ')}.\n`);
  expect(disagreements.slice(0, 5).join('\n\n'), `${disagreements.length} disagreements`).toBe('');
  expect(gaps(), 'never occurred').toEqual([]);
});

it.each(KNOWN_MISSES)('known fault: %s %s', async (tool, _, plan) => {
  const { faults } = await TOOLS[tool](plan, await Oracle.of(plan));
  expect(faults).toEqual([]);
});
