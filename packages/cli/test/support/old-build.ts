import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { GIT, ROOT, runInCleanShell } from '@synod/test-support/command/packed';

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

/** Builds a release with its own dependencies, unless an earlier run has. Returns the path of its command. */
export async function oldBuild({ commit }: OldRelease): Promise<string> {
  const folder = join(ROOT, '.synod/builds', commit);
  const archive = join(folder, 'source.tar');
  // The archive is removed last, so it is still there after an interrupted run.
  if (!existsSync(join(folder, 'package.json')) || existsSync(archive)) {
    await mkdir(folder, { recursive: true });
    await runInCleanShell(ROOT, 'git', 'archive', '--output', archive, commit);
    await runInCleanShell(folder, 'tar', '-xf', archive);
    await rm(archive);
  }
  // Run for its side effect: the script installs and builds if necessary.
  await runInCleanShell(folder, process.execPath, '.scripts/synod.mjs', '--version');
  return join(folder, 'packages/cli/dist/main.js');
}
