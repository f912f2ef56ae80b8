/** @module-tag slow */

import { join } from 'node:path';
import { emptyDirectory, replayedFailure, synodJson } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import type { FlpReport } from '../src/flp/report.ts';

it('flp: saves a replayable non-terminating run; with a random coin, the round count matches theory', {
  tags: 'exhaustive',
}, async () => {
  const file = join(await emptyDirectory(), 'lasso.json');
  const { lasso, trials } = await synodJson<FlpReport>(
    'experiment',
    'flp',
    '--runs',
    '200',
    '--seed',
    '1000',
    '--save',
    file,
  );
  expect(await replayedFailure(file)).toMatchObject({
    property: 'Termination',
    verdict: 'violated',
    cycleFrom: lasso.stemSteps,
  });

  const known = trials.filter(({ coin, network, crashed }) => coin === 'random' && (network === 'ring' || crashed > 0));
  expect(known).toHaveLength(4);
  for (const { nodes, runs, rounds } of known) {
    // After round 1, the number of rounds is geometric with this chance of success.
    const chance = 2 ** -((nodes - 1) / 2);
    const standardError = Math.sqrt((1 - chance) / runs) / chance;
    const mean = rounds.reduce((sum, round) => sum + round) / runs;
    expect(rounds).toHaveLength(runs);
    expect(Math.abs(mean - 1 - 1 / chance)).toBeLessThan(3 * standardError);
  }
});
