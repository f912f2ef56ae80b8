// Chooses the test files of the parts `short` and `changed` of `.ci/run`. No file is in both, and the parts `test` and
// `upgrade` load none of them.
import { execFileSync } from 'node:child_process';
import { root } from './run.mjs';
import { secondsOf } from './shares.mjs';
import { isQuick, testFiles } from './test-files.mjs';

/** A file of at most this duration is short. */
const SHORT_SECONDS = 3;

/** How many commits count as recent. */
export const RECENT_COMMITS = 100;

/** The sum of the durations of the changed files that are run. Two workers run them in half that time. */
const CHANGED_SECONDS = 5 * 60;

/** A commit that changes more test files than this is probably mechanical, such as a rename. */
const SWEEPING_FILES = 20;

const otherFiles = () => testFiles((tags) => !isQuick(tags) && !tags.includes('upgrade'));

/** The short files, and those with the tag `core`. */
export function shortFiles() {
  const core = testFiles((tags) => tags.includes('core'));
  return otherFiles().filter((path) => core.includes(path) || secondsOf(path) <= SHORT_SECONDS);
}

/** The paths of the test files that each recent commit has changed, newest commit first. */
export function recentChanges(cwd = root) {
  const log = ['log', `--max-count=${RECENT_COMMITS}`, '--no-merges', '--name-only', '--format=%x00'];
  return execFileSync('git', log, { cwd, encoding: 'utf8', maxBuffer: Infinity })
    .split('\0')
    .slice(1)
    .map((names) => names.split('\n').filter((path) => path.endsWith('.test.ts')));
}

/**
 * Divides the changed files into those that fit into the time, and the rest. Newer commits come first, but sweeping
 * ones come last, so that they do not crowd out the files that somebody has worked on.
 */
export function changedFiles(commits = recentChanges()) {
  const short = shortFiles();
  const candidates = new Set(otherFiles().filter((path) => !short.includes(path)));
  const isSweeping = (paths) => paths.length > SWEEPING_FILES;
  const ordered = commits
    .toSorted((a, b) => isSweeping(a) - isSweeping(b))
    .flatMap((paths) => paths.toSorted((a, b) => secondsOf(a) - secondsOf(b)))
    .filter((path) => candidates.has(path));
  const chosen = [];
  const leftOut = [];
  let secondsLeft = CHANGED_SECONDS;
  for (const path of new Set(ordered)) {
    // A file runs on one worker, which has half of the sum.
    if (secondsOf(path) > Math.min(secondsLeft, CHANGED_SECONDS / 2)) leftOut.push(path);
    else {
      chosen.push(path);
      secondsLeft -= secondsOf(path);
    }
  }
  return { chosen, leftOut };
}
