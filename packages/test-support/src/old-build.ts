import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { GIT, ROOT, runInCleanShell } from './command/packed.ts';

/** The releases whose nodes must run beside the current ones. */
export const OLD_RELEASES = [
  { version: '0.2.0', commit: '9967d19378432754b6d269bed2c62fe80eea8f44', comparesReplicas: false },
  { version: '0.3.0', commit: 'cc537b1f3f6c3e88f46f302c2d23c51172ebf741', comparesReplicas: true },
] as const;
export type OldRelease = (typeof OLD_RELEASES)[number];

/** False in a shallow clone, and in a copy of the checkout without its history. */
export const hasOldCommit = ({ commit }: OldRelease): boolean =>
  spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT, env: { ...process.env, ...GIT } }).status ===
  0;

const builds = new Map<string, Promise<string>>();

/** Builds a release with its own dependencies, unless an earlier run has. Returns the path of its command. */
export async function oldBuild({ commit }: OldRelease): Promise<string> {
  if (!builds.has(commit))
    builds.set(commit, runInCleanShell(ROOT, process.execPath, '.scripts/build-commit.mjs', commit));
  await builds.get(commit);
  return join(ROOT, '.synod/builds', commit, 'packages/cli/dist/main.js');
}
