/** @module-tag exhaustive */

import { simulate } from '@synod/simulator';
import { isExhaustive } from '@synod/test-support/few';
import { specifications } from '@synod/test-support/specifications';
import {
  asReadFromFile,
  judgeAsFile,
  judgeLive,
  SIMULATED_GUARANTEES,
  simulatedTrace,
  specificationOf,
} from '@synod/test-support/validator/simulated';
import { describe, expect, it } from 'vitest';

// Before a release, more seeds and longer runs.
const SEEDS = isExhaustive ? [1, 2, 3, 4, 5, 6] : [1];
const SECONDS = isExhaustive ? 10 : 2;

it('an older trace without chart documentation or guard results is valid', async () => {
  const specification = await specificationOf('raft');
  const explained = simulatedTrace(specification, 1, 2);
  expect(JSON.stringify(explained)).toContain('delayMs');
  const older = explained.map((record) => {
    if (record.type === 'spawn') return { ...record, chart: withoutDelays(record.chart) };
    return record.type === 'transition' ? { ...record, guards: [] } : record;
  });
  expect(judgeLive(older, specification, { transport: SIMULATED_GUARANTEES }).misfit).toBeUndefined();
});

it('a trace that truncates deeply nested values of a Raft snapshot is valid', async () => {
  const specification = await specificationOf('raft');
  const options = { simulation: 'snapshots', nodes: 3, seconds: 4, faults: [], trace: true, guards: true } as const;
  const { trace = [] } = simulate(specification, { ...options, seed: 1 });
  expect(trace.some((record) => record.type === 'transition' && 'snapshot' in record.changed)).toBe(true);
  const lines = trace.map((record) => asReadFromFile(record));
  expect(judgeAsFile(lines, specification, { transport: SIMULATED_GUARANTEES }).misfit).toBeUndefined();
});

it('a swarm trace with requests, late duplicates, and replaced or restored disks is valid', async () => {
  const specification = await specificationOf('raft');
  const seen = new Set<string>();
  for (let seed = 1; seen.size < 3; seed++) {
    const options = { simulation: 'swarm', seed, seconds: 3 };
    const faults = Object.entries(simulate(specification, options).coverage.faults);
    const news = faults.filter(([kind, count]) => kind.includes(' ') && count > 0 && !seen.has(kind));
    if (news.length === 0) continue;
    for (const [kind] of news) seen.add(kind);
    const { trace = [] } = simulate(specification, { ...options, trace: true, guards: true });
    const lines = trace.map((record) => asReadFromFile(record));
    expect(
      judgeAsFile(lines, specification, { transport: SIMULATED_GUARANTEES }).misfit,
      `seed ${seed}`,
    ).toBeUndefined();
  }
});

it('a trace whose requests name a member as their sender is valid', async () => {
  const specification = await specificationOf('replicated-commit');
  const trace = simulatedTrace(specification, 6, 1);
  expect(trace.some((each) => each.type === 'receive' && each.event.type === 'Ack' && !each.id)).toBe(true);
  expect(judgeLive(trace, specification, { transport: SIMULATED_GUARANTEES }).misfit).toBeUndefined();
});

const withoutDelays = <T>(chart: T): T =>
  JSON.parse(JSON.stringify(chart, (key, value: unknown) => (key === 'delayMs' ? undefined : value))) as T;

const withSimulations = specifications.filter(({ simulations }) => simulations.length > 0);

describe.each(withSimulations)('a simulated trace of $name, under all faults', (specification) => {
  it('is valid both as live records and after a round trip through a file', async () => {
    // One seed of a swarm may draw only a few steps.
    let judged = 0;
    for (const seed of SEEDS) {
      const trace = simulatedTrace(specification, seed, SECONDS);
      expect(judgeLive(trace, specification, { transport: SIMULATED_GUARANTEES }).misfit).toBeUndefined();
      const { misfit, summary } = judgeAsFile(
        trace.map((record) => asReadFromFile(record)),
        specification,
        { transport: SIMULATED_GUARANTEES },
      );
      expect(misfit).toBeUndefined();
      if (Object.values(specification.roles).some(({ secrets }) => secrets)) {
        expect(summary.notJudged).toEqual(summary.withSecrets?.map(() => expect.stringContaining('hides its secrets')));
        judged += summary.messages;
      } else {
        expect(summary.notJudged).toEqual([]);
        judged += summary.steps;
      }
    }
    expect(judged).toBeGreaterThan(5 * SEEDS.length);
  });
});
