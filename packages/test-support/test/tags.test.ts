import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const root = new URL('../../../', import.meta.url);
const { testFiles } = (await import(new URL('.scripts/test-files.mjs', root).href)) as {
  testFiles(accepts: (tags: readonly string[]) => boolean): string[];
};

const filesWith = (pattern: RegExp) =>
  testFiles(() => true).filter((path) => pattern.test(readFileSync(new URL(path, root), 'utf8')));

it('exactly the files with a long version have the tag longer, so that test:release runs them', () => {
  const longer = filesWith(/^import \{[^}]*\b(isRelease|sample)\b[^}]*\} from '[^']*\/few(\.ts)?';$/m);
  expect(longer).not.toEqual([]);
  expect(testFiles((tags) => tags.includes('longer'))).toEqual(longer);
});

it('no file has the tags of two parts', () => {
  const PARTS = ['browser', 'clusters', 'package', 'isolated'];
  const inParts = (count: number) => testFiles((tags) => tags.filter((tag) => PARTS.includes(tag)).length >= count);
  expect(inParts(1)).not.toEqual([]);
  expect(inParts(2)).toEqual([]);
});
