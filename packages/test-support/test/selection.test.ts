import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

const root = new URL('../../../', import.meta.url);
const { isQuick, testFiles } = await import(new URL('.scripts/test-files.mjs', root).href);
const { secondsOf, totalSeconds } = await import(new URL('.scripts/shares.mjs', root).href);
const { changedFiles, recentChanges, shortFiles } = await import(new URL('.scripts/selection.mjs', root).href);

const files: string[] = testFiles();
const short: string[] = shortFiles();
const loadedBefore: string[] = testFiles((tags: string[]) => isQuick(tags) || tags.includes('upgrade'));
const inEachRun = [...loadedBefore, ...short];
const others = files.filter((path) => !inEachRun.includes(path)).sort((a, b) => secondsOf(a) - secondsOf(b));

describe('each run of CI', () => {
  it('has the contracts of all stores', () => {
    const runsContract = (path: string) =>
      /\btest(Store|History|Query)Contract\(/.test(readFileSync(new URL(path, root), 'utf8'));
    const contracts = files.filter(runsContract);
    expect(contracts).toContain('packages/entities/test/stores/postgres.test.ts');
    expect(inEachRun).toEqual(expect.arrayContaining([...contracts, 'runtime/test/storage/contract.test.ts']));
  });

  it('has each file of at most three seconds, and none twice', () => {
    expect(others.filter((path) => secondsOf(path) <= 3)).toEqual([]);
    expect(short.filter((path) => loadedBefore.includes(path))).toEqual([]);
  });
});

describe('the changed files', () => {
  const shortest = others[0] as string;
  const longer = others.find((path) => secondsOf(path) >= 30) as string;

  it('begin with the newest commit, and with its shortest file', () => {
    expect(changedFiles([[longer], [shortest, longer]]).chosen).toEqual([longer, shortest]);
    expect(changedFiles([[longer, shortest]]).chosen).toEqual([shortest, longer]);
  });

  it('omit deleted files, and those that another part runs', () => {
    expect(changedFiles([['runtime/test/deleted.test.ts'], inEachRun])).toEqual({ chosen: [], leftOut: [] });
  });

  it('fit into five minutes, and a sweeping commit does not crowd out an earlier one', () => {
    const { chosen, leftOut } = changedFiles([others, [longer]]);
    expect(chosen.slice(0, 2)).toEqual([longer, shortest]);
    expect(totalSeconds(chosen)).toBeLessThanOrEqual(5 * 60);
    expect([...chosen, ...leftOut].sort()).toEqual(others.toSorted());
  });

  it('go on after a file that is too long for one worker', () => {
    const long = others.find((path) => secondsOf(path) > 150) as string;
    expect(changedFiles([[long], [shortest]])).toEqual({ chosen: [shortest], leftOut: [long] });
  });

  it('come from the commits, also from those of a merged branch', () => {
    const cwd = mkdtempSync(join(tmpdir(), 'synod-selection-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const settings = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgSign=false'];
    const git = (...args: string[]) => execFileSync('git', [...settings, ...args], { cwd, stdio: 'pipe' });
    const commit = (...names: string[]) => {
      for (const name of names) writeFileSync(join(cwd, name), name);
      git('add', '.');
      git('commit', '-m', 'Add files');
    };
    git('init', '-b', 'main');
    commit('a.test.ts', 'a.ts');
    git('switch', '-c', 'feature');
    commit('b.test.ts', 'c.test.ts');
    git('switch', 'main');
    git('merge', '--no-ff', '-m', 'Merge', 'feature');
    commit('d.test.ts');
    const [newest, ...earlier] = recentChanges(cwd);
    expect(newest).toEqual(['d.test.ts']);
    // Commits of the same second have no certain order across a merge.
    expect(earlier.sort()).toEqual([['a.test.ts'], ['b.test.ts', 'c.test.ts']]);
  });
});
