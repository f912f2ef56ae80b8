/** @module-tag slow */

import { runSeeds } from '@synod/simulator/internal';
import { few } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { specification } from '../verify/specification.ts';

const [SEEDS] = few([20, 300], 1).slice(-1) as [number];

it(`the swarm simulation finds no violation in ${SEEDS} seeds, which inject every fault and use every feature`, () => {
  const { failing, coverage } = runSeeds(specification, { from: 1, to: SEEDS }, { simulation: 'swarm', seconds: 5 });
  expect(failing).toEqual([]);
  const kinds = ['crash', 'partition', 'disk', 'echoed message', 'replaced disk', 'restored disk'];
  for (const kind of kinds) expect(coverage.faults[kind], kind).toBeGreaterThan(0);
  expect(coverage.checks.forks).toBeGreaterThan(3 * SEEDS);
  expect(coverage.checks.progress).toBeGreaterThan(0.9 * SEEDS);
  const taken = coverage.transitions.server?.taken.join();
  const messages = ['TimeoutNow', 'ChangeMembers', 'InstallSnapshot', 'LeaseGranted', 'ReadIndex', 'ClientRequests'];
  for (const event of [...messages, 'apply.due']) expect(taken).toContain(`#${event}[`);
});
