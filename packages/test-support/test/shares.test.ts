import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const root = new URL('../../../', import.meta.url);
const { testFiles } = await import(new URL('.scripts/test-files.mjs', root).href);
const { divide, shareAt, shareCount, totalSeconds } = await import(new URL('.scripts/shares.mjs', root).href);

const files: string[] = testFiles();
const newFiles = (length: number) => Array.from({ length }, (_, at) => `packages/new/test/${at}.test.ts`);
const sharesOf = (paths: readonly string[]): string[][] => divide(paths, shareCount(paths));
const durations: Record<string, number> = JSON.parse(readFileSync(new URL('.ci/durations.json', root), 'utf8'));

it('each test file is in exactly one share', () => {
  expect(files.length).toBeGreaterThan(1_000);
  expect(sharesOf(files).flat().sort()).toEqual(files.toSorted());
});

it('more tests make more shares, and no share is longer than 24 minutes and one file', () => {
  const more = [...files, ...newFiles(5_000)];
  expect(sharesOf(more).length).toBeGreaterThan(sharesOf(files).length);
  const limit = 24 * 60 + Math.max(...Object.values(durations));
  for (const share of [...sharesOf(files), ...sharesOf(more)]) expect(totalSeconds(share)).toBeLessThanOrEqual(limit);
});

it('among files of equal duration, a new one moves at most one across each boundary of a share', () => {
  const before: string[][] = divide(newFiles(1_000), 10);
  const after: string[][] = divide(newFiles(1_001), 10);
  const moved = before.flatMap((share, at) => share.filter((path) => !after[at]?.includes(path)));
  expect(moved.length).toBeLessThan(10);
});

it('twenty commits in a row run the same share, and the history comes to each share in turn', () => {
  const numbers = Array.from({ length: 80 }, (_, commits) => shareAt(commits, 3));
  expect(numbers).toEqual([1, 2, 3, 1].flatMap((number) => Array(20).fill(number)));
});

it('each recorded duration belongs to a test file that fits into a share', () => {
  expect(Object.keys(durations).filter((path) => !files.includes(path))).toEqual([]);
  expect(
    Object.keys(durations).filter((path) => (durations[path] as number) > 10 * 60),
    'split these files',
  ).toEqual([]);
});
