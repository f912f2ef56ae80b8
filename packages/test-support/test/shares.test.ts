import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const root = new URL('../../../', import.meta.url);
const { testFiles } = await import(new URL('.scripts/test-files.mjs', root).href);
const { divide, shareAt, shareCount, totalSeconds } = await import(new URL('.scripts/shares.mjs', root).href);

const files: string[] = testFiles();
const sharesOf = (paths: readonly string[]): string[][] => divide(paths, shareCount(paths));
const durations: Record<string, number> = JSON.parse(readFileSync(new URL('.ci/durations.json', root), 'utf8'));

it('each test file is in exactly one share', () => {
  expect(files.length).toBeGreaterThan(1_000);
  expect(sharesOf(files).flat().sort()).toEqual(files.toSorted());
});

it('more tests make more shares, and no share takes two workers over 15 minutes', () => {
  const more = [...files, ...Array.from({ length: 5_000 }, (_, at) => `packages/new/test/${at}.test.ts`)];
  expect(sharesOf(more).length).toBeGreaterThan(sharesOf(files).length);
  for (const share of [...sharesOf(files), ...sharesOf(more)]) expect(totalSeconds(share) / 2).toBeLessThan(15 * 60);
});

it('a new test file moves few others to another share', () => {
  const before: string[][] = divide(files, 10);
  const after: string[][] = divide([...files, 'packages/new/test/new.test.ts'], 10);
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
