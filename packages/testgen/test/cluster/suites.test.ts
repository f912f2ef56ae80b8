/** @module-tag exhaustive */

import { specification as raft } from '@synod/machines/raft';
import { specification as swim } from '@synod/machines/swim';
import { specification as threePhaseCommit } from '@synod/machines/three-phase-commit';
import type { Specification } from '@synod/protocol';
import { withMutant } from '@synod/protocol/internal/verify';
import { generateClusterTests } from '@synod/testgen';
import { clusterOf, type GeneratedCluster, playCluster } from '@synod/testgen/internal';
import { describe, expect, it } from 'vitest';

// Every trace runs over real WebSockets through the scripting proxy.

const suites = [
  {
    specification: raft,
    models: [
      { name: 'election', nodes: 3 },
      { name: 'crashes', nodes: 2 },
      { name: 'suspicion', nodes: 2 },
      { name: 'replication', nodes: 2 },
    ],
    mutants: ['forgets-vote', 'grants-without-up-to-date-check', 'commits-by-half', 'leads-by-half', 'applies-twice'],
  },
  {
    specification: threePhaseCommit,
    models: [
      { name: 'crashes', nodes: 2 },
      { name: 'quorum-recovery', nodes: 2 },
    ],
    mutants: [
      'one-vote-is-enough',
      'commits-though-uncertain',
      'commits-without-a-quorum',
      'forgets-what-it-is-prepared-for',
    ],
  },
  {
    specification: swim,
    models: [
      { name: 'refutation', nodes: 2 },
      { name: 'crash', nodes: 2 },
      { name: 'indirect', nodes: 3 },
    ],
    mutants: ['refutes-in-vain', 'asks-nobody', 'suspects-for-ever', 'forgets-incarnation'],
  },
] as const;

for (const { specification, models, mutants } of suites) {
  const generated = generateClusterTests(specification, { models, maxWorlds: 2_000 });

  describe(`${specification.title} over WebSockets`, () => {
    it.each(generated.tests)('$model with $nodes nodes: $name', async (test) => {
      const played = await playCluster(clusterOf(specification, test.model, test.nodes), test);
      expect(played.steps).toBe(test.steps.length);
    });

    it.each(mutants)('fails on the mutant %s', async (name) => {
      expect(await failureOf(mutated(specification, name), generated)).toMatchObject({
        code: expect.stringMatching(/^CLUSTER_(STEP_FAILED|STEP_IMPOSSIBLE|MEMBER_FAILED)$/),
      });
    });
  });
}

const mutated = (specification: Specification, name: string): Specification => {
  const mutant = specification.mutants.find((each) => each.name === name);
  if (!mutant) throw new Error(`no mutant ${name}`);
  return withMutant(specification, mutant);
};

/** Runs a suite and returns the error of its first failing test. */
async function failureOf(specification: Specification, { tests }: GeneratedCluster): Promise<unknown> {
  for (const test of tests) {
    try {
      await playCluster(clusterOf(specification, test.model, test.nodes), test);
    } catch (error) {
      return error;
    }
  }
  return undefined;
}
