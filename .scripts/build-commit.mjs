// Builds an earlier commit in `.synod/builds`, for the upgrade tests. Concurrent callers wait for the first one.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withLock } from './bootstrap.mjs';
import { root } from './run.mjs';

const [commit] = process.argv.slice(2);
const folder = join(root, '.synod/builds', commit);
const archive = join(folder, 'source.tar');

await withLock(`${commit}.lock`, async () => {
  // The archive is removed last, so it is still there after an interrupted run.
  if (!existsSync(join(folder, 'package.json')) || existsSync(archive)) {
    await mkdir(folder, { recursive: true });
    execFileSync('git', ['archive', '--output', archive, commit], { cwd: root });
    execFileSync('tar', ['-xf', archive], { cwd: folder });
    await rm(archive);
  }
  // Run for its side effect: the script installs and builds if necessary.
  execFileSync(process.execPath, ['.scripts/synod.mjs', '--version'], { cwd: folder });
});
