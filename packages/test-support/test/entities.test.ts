import { expect, it } from 'vitest';
import { drawPlan, type EntityPlan } from '../src/simulation/entities/plan.ts';
import { runPlan } from '../src/simulation/entities/run.ts';

async function run(plan: Partial<EntityPlan>) {
  const lines: string[] = [];
  const result = await runPlan({ ...drawPlan(2), ...plan }, (line) => lines.push(line));
  expect(result.violation).toBeUndefined();
  return { lines, ...result };
}

const nodes = ['a', 'b', 'c'];

it('under faults, steps, messages and timers take effect once, and a seed gives the same run each time', async () => {
  const plan = {
    store: 'database',
    nodes,
    features: ['messages', 'timers', 'promises', 'throwing actions', 'watchers', 'refusals', 'history'],
    faults: ['restart of one node', 'duplicated messages', 'late calls', 'node without store'],
    rounds: ['storm'],
  } as const;
  const first = await run(plan);
  for (const kind of ['request', 'message', 'timer', 'promise'])
    expect(first.counts[`a ${kind} takes effect once`]).toBeGreaterThan(0);
  for (const kind of ['step', 'refusal']) expect(first.counts[`a history has each ${kind} once`]).toBeGreaterThan(0);
  expect(await run(plan)).toEqual(first);
});

it('entities on the replicated store go on after commits of unknown outcome', { tags: 'exhaustive' }, async () => {
  const { counts } = await run({
    store: 'replicated',
    nodes,
    features: [],
    faults: ['lost answers'],
    rounds: ['storm'],
  });
  expect(counts['lost call of the store']).toBeGreaterThan(0);
});

it('the local store lists the entities that a rollback has stranded', async () => {
  const { counts } = await run({
    store: 'local',
    nodes: ['a'],
    features: [],
    faults: ['pause'],
    rounds: ['new version'],
  });
  expect(counts['a stranded entity is listed']).toBe(1);
});
