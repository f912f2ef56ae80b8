import { upTo } from '@synod/protocol';
import { simulate } from '@synod/simulator';
import { mergeCoverage } from '@synod/simulator/internal';
import { few } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { specification } from '../index.ts';

it('transactions are atomic and serializable, and all end, for every seed', () => {
  const runs = few(upTo(80), 12).map((seed) => {
    const { violations, coverage } = simulate(specification, { simulation: 'swarm', seed, seconds: 10 });
    expect(violations, `synod sim replicated-commit --seed ${seed} --seconds 10`).toEqual([]);
    return coverage;
  });
  const { faults, checks, sometimes } = runs.reduce(mergeCoverage);
  expect(checks).toMatchObject({ safety: runs.length, progress: runs.length });
  expect(sometimes).toEqual({ Success: true, Failure: true, Abort: true, 'Wait For Locks': true });
  for (const kind of ['crash', 'partition', 'drop', 'echoed message']) expect(faults[kind], kind).toBeGreaterThan(0);
});
