// `npm test` without a filter: the test files that have no tag.
// Vitest's own filter would import the others, only to skip them.
import { readFileSync } from 'node:fs';
import { filesBelow, packages, UNCOMPILED_PACKAGES } from './.scripts/workspace.mjs';
import config from './vitest.config.ts';

const isTagged = (file) => /^\/\*\* @module-tag (slow|exhaustive) /.test(readFileSync(file, 'utf8'));

const folders = [...(await packages()), ...UNCOMPILED_PACKAGES].map((folder) => `${folder}/test`);
const files = (await Promise.all([...folders, 'machines/src'].map(filesBelow)))
  .flat()
  .filter((file) => file.endsWith('.test.ts'));
const include = files.filter((file) => !isTagged(file));

const hasTest = (some, folder) => some.some((file) => file.startsWith(`${folder}/`));
const untested = folders.filter((folder) => hasTest(files, folder) && !hasTest(include, folder));
if (untested.length > 0) throw new Error(`Each package needs a test file without a tag: ${untested}`);

export default {
  ...config,
  test: { ...config.test, include, provide: { filesLeftOut: files.length - include.length } },
};
