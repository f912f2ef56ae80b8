import { existsSync } from 'node:fs';
import { defineConfig, type Plugin } from 'vitest/config';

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

export default defineConfig({
  plugins: [builtModules],
  test: {
    globalSetup: ['./vitest.global.ts'],
    setupFiles: ['./vitest.setup.ts'],
    tags: [
      { name: 'slow', description: 'Files that `npm test` runs only if a filter names them' },
      {
        name: 'exhaustive',
        description: 'Long tests that `npm test` does not run',
        // `npm run fuzz` has no time limit.
        timeout: process.env.FUZZ ? 0 : 1_800_000,
      },
      { name: 'upgrade', description: 'Files on the data and programs of releases, which each run of CI includes' },
      { name: 'core', description: 'Slow files that each run of CI includes, such as the contracts of stores' },
      { name: 'isolated', description: 'Files that measure the memory of their process, and cannot share it' },
    ],
    include: ['{packages/*,machines,runtime,inspector}/{test,src/**/test}/**/*.test.ts'],
    // `.synod` has the builds of earlier commits, with their tests.
    exclude: ['**/node_modules/**', '.synod/**'],
    reporters: ['./.scripts/reporters/progress.mjs', 'minimal', './.scripts/reporters/skipped-tests.mjs'],
    server: { deps: { external: [/\/dist\/.*\.js$/] } },
    pool: 'forks',
    // Test files share modules, a browser and a process for commands: to load them again for each file costs a minute.
    isolate: false,
    // One more than the two cores of a small machine, because some tests wait.
    // Each worker compiles the same modules again.
    maxWorkers: 3,
    // Processes and browsers start slowly on a busy machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
