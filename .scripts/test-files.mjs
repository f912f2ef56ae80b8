// Finds the test files and their tags. Vitest's own filter imports a file before it skips it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './run.mjs';
import { filesBelow, packages, UNCOMPILED_PACKAGES } from './workspace.mjs';

/** The folder of each package's tests. The protocols have further ones below `machines/src`. */
export const TEST_FOLDERS = [...(await packages()), ...UNCOMPILED_PACKAGES].map((folder) => `${folder}/test`);

const tagsOf = (path) =>
  Array.from(readFileSync(join(root, path), 'utf8').matchAll(/^\/\*\* @module-tag (\w+) /gm), ([, tag]) => tag);

const TEST_FILES = (await Promise.all([...TEST_FOLDERS, 'machines/src'].map(filesBelow)))
  .flat()
  .filter((path) => path.endsWith('.test.ts'))
  .map((path) => ({ path, tags: tagsOf(path) }));

/** Whether `npm test` without a filter loads a file with these tags. */
export const isQuick = (tags) => !tags.includes('slow') && !tags.includes('exhaustive');

/** The paths of the test files whose tags pass `accepts`. */
export const testFiles = (accepts = () => true) =>
  TEST_FILES.filter(({ tags }) => accepts(tags)).map(({ path }) => path);
