/** @module-tag exhaustive */
/** @module-tag isolated */

import { expect, it } from 'vitest';
import { drawPlan } from '../src/simulation/cluster/plan.ts';
import { runPlan } from '../src/simulation/cluster/run.ts';

it('neither the nodes nor the simulation keep more than 1,000 of the members that have gone', async () => {
  const plan = drawPlan(152);
  expect(plan.pods).toBeGreaterThan(1_500);
  expect((await runPlan(plan)).violation).toBeUndefined();
});
