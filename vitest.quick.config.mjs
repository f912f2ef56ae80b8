// `npm test` without a filter: the test files that are not tagged as slow.
import { isQuick, TEST_FOLDERS, testFiles } from './.scripts/test-files.mjs';
import config from './vitest.config.ts';

const files = testFiles();
const include = testFiles(isQuick);

const hasTest = (some, folder) => some.some((file) => file.startsWith(`${folder}/`));
const untested = TEST_FOLDERS.filter((folder) => hasTest(files, folder) && !hasTest(include, folder));
if (untested.length > 0) throw new Error(`Each package needs a test file that is not tagged as slow: ${untested}`);

export default {
  ...config,
  test: { ...config.test, include, provide: { filesLeftOut: files.length - include.length } },
};
