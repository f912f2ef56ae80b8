import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// Workspace packages resolve to their sources, so a test needs no build. `import` and `require` are added by how a module is asked for.
const conditions = ['@synod/source', 'node'];

/** Begins with the files that take by far the longest: a fresh checkout does not know, and would end with them, on one core. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLongest = ({ moduleId }: TestSpecification) =>
      /\/(machines\/test\/(mutants|models)|test\/(apps|install|machines|snippets|.*tutorial))\.test\.ts$/.test(
        moduleId,
      );
    const sorted = await super.sort(files);
    return [...sorted.filter(isLongest), ...sorted.filter((file) => !isLongest(file))];
  }
}

/** Only `npm run test:release` runs these files: they take long, and mostly check systemd, Docker and npm. */
export const RELEASE_ONLY = ['packages/cli/test/services.test.ts', 'packages/docs/test/checkout.test.ts'];

/** `.synod` has the build of an earlier commit, with its tests. */
export const NO_TESTS = ['**/node_modules/**', '.synod/**'];

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    globalSetup: ['./vitest.global.ts'],
    setupFiles: ['./vitest.setup.ts'],
    // These start whole clusters, several in a row.
    tags: [
      {
        name: 'exhaustive',
        description: 'What `npm run test:all` runs beside the tests of `npm test`',
        timeout: 900_000,
      },
    ],
    include: ['{packages/*,machines,runtime,inspector}/{test,src/**/test}/**/*.test.ts'],
    exclude: [...NO_TESTS, ...RELEASE_ONLY],
    ...(process.env.CI && { reporters: ['./.scripts/slowest-files.mjs', 'default'] }),
    pool: 'forks',
    // Test files share modules, a browser and a process for commands: to load them again for each file costs a minute.
    isolate: false,
    sequence: { sequencer: LongestFirst },
    // Twice the two cores of a small machine: tests that wait for processes and browsers leave them idle.
    maxWorkers: 4,
    // Processes and browsers take their time to start on a busy machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
