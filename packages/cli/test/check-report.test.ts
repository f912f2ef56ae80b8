import { expect, it } from 'vitest';
import { describeCheckResult } from '../src/check/describe.ts';

it('a model that ran out of time is not called unbounded', () => {
  const counts = { states: 9, distinct: 9, machineSteps: 8, faults: 0, depth: 9, seconds: 1 };
  const growing = [{ actor: 'raft@n1', field: 'log', largest: 4 }];
  const text = describeCheckResult({ ...counts, complete: false, stopped: 'time', growing, properties: [] });
  expect(text).toContain('log of raft@n1 has reached 4');
  expect(text).not.toMatch(/unbounded/i);
});
