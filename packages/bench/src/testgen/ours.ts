import { specification as raft } from '@synod/machines/raft';
import {
  CHART_OPERATORS,
  createSubject,
  type GeneratedSuite,
  generateClusterTests,
  generateTests,
  mutationScore,
} from '@synod/testgen';
import { type BenchMachine, STATE_LIMIT } from './machine.ts';
import { measureSearchRate } from './rate.ts';
import type { TestgenRow } from './row.ts';

const BOUNDS = { worlds: STATE_LIMIT, patience: STATE_LIMIT, depth: STATE_LIMIT };

/** Generates tests of all transitions with Synod. */
export async function measureSynod({ machine, payloads }: BenchMachine): Promise<TestgenRow> {
  const begun = performance.now();
  const { tests, coverage } = generateTests(machine, { coverage: ['transitions'], payloads, bounds: BOUNDS });
  const ms = performance.now() - begun;
  return {
    tests: tests.length,
    steps: tests.reduce((sum, { steps }) => sum + steps.length, 0),
    ms,
    transitions: coverage[0]?.covered ?? 0,
    score: await mutationScoreFor('transitions', { machine, payloads }),
    ...(await exploring({ machine, payloads })),
  };
}

/** The mutation score of the tests of one kind of coverage. Tests of pairs kill the most mutants. */
export async function mutationScoreFor(
  kind: 'transitions' | 'pairs',
  { machine, payloads }: BenchMachine,
): Promise<number> {
  const { scores } = await mutationScore(machine, {
    coverage: [kind],
    operators: CHART_OPERATORS,
    payloads,
    bounds: BOUNDS,
  });
  return scores[0]?.score ?? 0;
}

/** Explores all models of a machine, by searching for a property that never holds. */
async function exploring({ machine, payloads }: BenchMachine): Promise<Partial<TestgenRow>> {
  const subject = createSubject(machine);
  const explore = (): GeneratedSuite =>
    generateTests(subject, {
      coverage: ['sometimes'],
      sometimes: [{ name: 'never', holds: () => false }],
      payloads,
      bounds: BOUNDS,
    });
  return explore().ended === 'exhausted' ? measureSearchRate(() => explore().worlds) : {};
}

/** Generates tests of several machines together: three Raft servers that elect a leader. */
export function measureSynodCluster(): TestgenRow {
  const begun = performance.now();
  const { tests, coverage } = generateClusterTests(raft, { models: [{ name: 'election', nodes: 3 }] });
  return {
    tests: tests.length,
    steps: tests.reduce((sum, { steps }) => sum + steps.length, 0),
    ms: performance.now() - begun,
    transitions: coverage.find(({ kind }) => kind === 'transitions')?.covered ?? 0,
  };
}
