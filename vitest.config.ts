import { existsSync } from 'node:fs';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Benchmarks and examples are not bundled. Tests replace exports of `coordination`, which needs Vite's transform. */
const FROM_SOURCE = /\/packages\/(bench|examples|replicated\/src\/coordination)\//;

/** Tests import a source file and get its built module. Node loads that itself, faster than Vite's transform. */
const builtModules: Plugin = {
  name: 'built-modules',
  enforce: 'pre',
  async resolveId(source, importer, options) {
    const resolved = await this.resolve(source, importer, options);
    if (!resolved || FROM_SOURCE.test(resolved.id)) return resolved;
    const built = resolved.id.replace(/^(.*)\/src\/(.*)\.ts$/, '$1/dist/$2.js');
    return built !== resolved.id && existsSync(built) ? built : resolved;
  },
};

/** The files that take longest, as `.ci/run` prints them. Within each part, the slowest comes first. */
const LONGEST = [
  // proofs
  'test-support/test/mutants',
  'cli/test/protocol-mutants',
  'machines/test/models',
  'raft/test/swarm',
  'examples/test/examples',
  'kv/test/schedule/schedule',
  'multi-paxos/test/simulation',
  'kv/test/shards/faults',
  'testgen/test/generate/generate',
  'testgen/test/generate/roles',
  // clusters
  'docs/test/snippets',
  'cli/test/upgrade',
  'cli/test/machines',
  'bench/test/benches',
  'docs/test/clusters',
  'entities/test/upgrade/rolling',
  'docs/test/bank',
  // package
  'cli/test/install',
  'examples/test/apps',
  'cli/test/lease-tutorial',
  'cli/test/xstate-6',
  'cli/test/oldest-peers',
  // browser
  'docs/test/site.browser',
  'docs/test/shop-scripts.browser',
  'cli/test/lab.browser',
  // units
  'cli/test/experiment',
  'runtime/test/transport/frames.fuzz',
  'examples/test/races',
  'bench/test/planted',
  'examples/test/runners',
  'cli/test/files.fuzz',
  'test-support/test/entities',
];

/** Starts the slowest files first. A fresh checkout has no cached durations, and could run them last, on one core. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const longest = LONGEST.flatMap((name) => files.filter(({ moduleId }) => moduleId.endsWith(`/${name}.test.ts`)));
    return [...new Set([...longest, ...(await super.sort(files))])];
  }
}

/** Only `npm run test:release` runs these files: they take long, and mostly check systemd, Docker, npm and Next.js. */
export const RELEASE_ONLY = [
  'packages/cli/test/react-native.test.ts',
  'packages/cli/test/runtimes.test.ts',
  'packages/cli/test/services.test.ts',
  'packages/docs/test/checkout.test.ts',
  'packages/docs/test/next.test.ts',
];

/** `.synod` has the build of an earlier commit, with its tests. */
export const NO_TESTS = ['**/node_modules/**', '.synod/**'];

export default defineConfig({
  plugins: [builtModules],
  test: {
    globalSetup: ['./vitest.global.ts'],
    setupFiles: ['./vitest.setup.ts'],
    tags: [
      { name: 'slow', description: 'Files that `npm test` runs only if a filter names them' },
      {
        name: 'exhaustive',
        description: 'Long tests that only `npm run test:all` runs',
        // `npm run fuzz` has no time limit.
        timeout: process.env.FUZZ ? 0 : 900_000,
      },
      { name: 'release', description: 'Tests that only `npm run test:release` runs', timeout: 3_600_000 },
    ],
    include: ['{packages/*,machines,runtime,inspector}/{test,src/**/test}/**/*.test.ts'],
    exclude: [...NO_TESTS, ...RELEASE_ONLY],
    reporters: [
      ...(process.env.CI ? ['./.scripts/reporters/slowest-files.mjs'] : []),
      './.scripts/reporters/progress.mjs',
      'minimal',
      './.scripts/reporters/skipped-tests.mjs',
    ],
    server: { deps: { external: [/\/dist\/.*\.js$/] } },
    pool: 'forks',
    // Test files share modules, a browser and a process for commands: to load them again for each file costs a minute.
    isolate: false,
    sequence: { sequencer: LongestFirst },
    // One more than the two cores of a small machine, because some tests wait.
    // Each worker compiles the same modules again.
    maxWorkers: 3,
    // Processes and browsers start slowly on a busy machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
