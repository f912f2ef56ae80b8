// Divides the test files into shares of equal duration. Each run of `.ci/run` takes one share.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from './run.mjs';

/** The sum of the durations of a share's files. Two workers run them in half that time. */
const SHARE_SECONDS = 24 * 60;

/** The share changes after this many commits, so that the run after a fix usually repeats it. */
const COMMITS_PER_SHARE = 20;

/** A file without a recorded duration counts as a little longer than the average. */
const USUAL_SECONDS = 10;

const DURATIONS = join(root, '.ci/durations.json');
const recorded = JSON.parse(readFileSync(DURATIONS, 'utf8'));

/** The expected duration of a test file. */
export const secondsOf = (path) => recorded[path] ?? USUAL_SECONDS;

export const totalSeconds = (paths) => paths.reduce((sum, path) => sum + secondsOf(path), 0);

export const shareCount = (paths) => Math.ceil(totalSeconds(paths) / SHARE_SECONDS);

/** The number of the share that a history of `commits` commits runs, from 1. */
export const shareAt = (commits, count) => (Math.floor(commits / COMMITS_PER_SHARE) % count) + 1;

export const commitCount = () => Number(execFileSync('git', ['rev-list', '--count', 'HEAD'], { cwd: root }));

const hashOf = (path) => createHash('sha256').update(path).digest('hex');

/**
 * Cuts the files into `count` shares. They are in the order of their hashes, so each share has files of most packages,
 * and a new file moves only a few others to the next share.
 */
export function divide(paths, count) {
  const ordered = paths.map((path) => [hashOf(path), path]).sort();
  const total = totalSeconds(paths);
  const shares = Array.from({ length: count }, () => []);
  let before = 0;
  for (const [, path] of ordered) {
    const middle = before + secondsOf(path) / 2;
    // A last file of 0 seconds lies exactly at the end.
    shares[middle < total ? Math.floor((middle / total) * count) : count - 1].push(path);
    before += secondsOf(path);
  }
  return shares;
}

/** The path of a file that Vitest is about to run. */
export const pathOf = ({ moduleId }) => relative(root, moduleId);

/** The files of Vitest that belong to its option `--shard`. */
export function inShard(specifications, { index, count } = { index: 1, count: 1 }) {
  const share = new Set(divide(specifications.map(pathOf), count)[index - 1]);
  return specifications.filter((each) => share.has(pathOf(each)));
}

/** Stores measured durations by path. The other files among `paths` keep theirs. */
export function record(measured, paths) {
  const entries = paths
    .toSorted()
    .filter((path) => measured.has(path) || path in recorded)
    .map((path) => [path, Math.ceil(measured.get(path) ?? recorded[path])]);
  writeFileSync(DURATIONS, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}
