import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { GIT, ROOT, runInCleanShell } from './command/packed.ts';

/** The releases whose data must open, oldest first. A new release needs one line here. */
export const OLD_RELEASES = [
  { version: '0.2.0', commit: '9967d19378432754b6d269bed2c62fe80eea8f44' },
  { version: '0.3.0', commit: 'cc537b1f3f6c3e88f46f302c2d23c51172ebf741' },
  { version: '0.4.0', commit: '516ba78e733adef08a0b78cfdb9f77709de00276' },
  { version: '0.5.0', commit: '846355f1aefc881b0cef51ad7fb77d72d47211fc' },
  { version: '0.6.0', commit: 'eecd946f3bb89679413e76099e64e863404db504' },
  { version: '0.7.0', commit: '6501acec540b5d35e39ba173940b8119d4813318' },
  { version: '0.8.0', commit: 'cb7360fda1ee6fda5b9e3492067050b7f38757ac' },
  { version: '0.9.0', commit: 'f4b93a347bcbb46f2c464197d18aff2320965654' },
] as const;
export type OldRelease = (typeof OLD_RELEASES)[number];

export const LAST_RELEASE = OLD_RELEASES.at(-1) as OldRelease;

export const releaseOf = (version: OldRelease['version']) =>
  OLD_RELEASES.find((release) => release.version === version) as OldRelease;

export const hasCommit = ({ commit }: OldRelease): boolean =>
  spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT, env: { ...process.env, ...GIT } }).status ===
  0;

/** For `skipIf`: true in a shallow clone, and in a copy without the history. In CI, a missing commit fails the test. */
export const lacksOldBuild = !process.env.CI && !hasCommit(LAST_RELEASE);

/** The old releases from `version` on. */
export const releasesFrom = (version: OldRelease['version']): OldRelease[] =>
  OLD_RELEASES.slice(OLD_RELEASES.findIndex((release) => release.version === version));

/** The options of a test or suite that runs the build of the last release. CI builds no other. */
export const NEEDS_LAST_BUILD = { skip: lacksOldBuild, tags: ['exhaustive'] };

/** Writes the files of a release that match `patterns` into `folder`. */
export function extractFiles({ commit }: OldRelease, patterns: readonly string[], folder: string): void {
  const options = { cwd: ROOT, env: { ...process.env, ...GIT }, maxBuffer: 2 ** 30 };
  const input = execFileSync('git', ['archive', commit, '--', ...patterns], options);
  execFileSync('tar', ['--extract'], { cwd: folder, input });
}

const builds = new Map<string, Promise<string>>();

/** Builds a release with its own dependencies, unless an earlier run has. Returns the path of its command. */
export async function oldBuild({ commit }: OldRelease): Promise<string> {
  if (!builds.has(commit))
    builds.set(commit, runInCleanShell(ROOT, process.execPath, '.scripts/build-commit.mjs', commit));
  await builds.get(commit);
  return join(ROOT, '.synod/builds', commit, 'packages/cli/dist/main.js');
}

/** Imports a module of a release's build. `path` is relative to its checkout. */
export const importOld = async (release: OldRelease, path: string) =>
  import(join(await oldBuild(release), '../../../..', path));
