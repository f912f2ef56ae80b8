// `npm run test:release`: the tests with third-party software, and the long versions of some tests.
import { defineConfig } from 'vitest/config';
import config, { NO_TESTS, RELEASE_ONLY } from './vitest.config.ts';

/** The files that do more if `isRelease` of `@synod/test-support/few` is true. */
const LONGER = [
  'inspector/test/export/{long,mermaid.browser}.test.ts',
  'packages/cli/test/{install,validate}.test.ts',
  'packages/examples/test/box-office.postgres.test.ts',
  'packages/testgen/test/{generate/roles,mutation/roles}.test.ts',
  'packages/validator/test/simulated.test.ts',
];

export default defineConfig({
  ...config,
  test: {
    ...config.test,
    include: [...RELEASE_ONLY, ...LONGER],
    exclude: NO_TESTS,
    provide: { isRelease: true },
    isolate: true,
    maxWorkers: 2,
  },
});
