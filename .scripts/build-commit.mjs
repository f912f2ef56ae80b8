// Builds an earlier commit in `.synod/builds`, for the upgrade tests. Concurrent callers wait for the first one.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withLock } from './bootstrap.mjs';
import { root } from './run.mjs';

const [commit] = process.argv.slice(2);
const folder = join(root, '.synod/builds', commit);
const archive = join(folder, 'source.tar');

/**
 * Replaces pnpm's hard links to LMDB's addon with copies. A process loads a file only once, and the addon has a single
 * read buffer. A test that imports both builds would otherwise read wrong bytes in the build that it loaded first.
 */
async function unshareAddons() {
  const store = join(folder, 'node_modules/.pnpm');
  for (const name of (await readdir(store)).filter((each) => each.startsWith('@lmdb+')))
    for (const file of await readdir(join(store, name), { recursive: true })) {
      const path = join(store, name, file);
      if (!file.endsWith('.node') || (await stat(path)).nlink === 1) continue;
      await copyFile(path, `${path}.copy`);
      await rename(`${path}.copy`, path);
    }
}

/** A release has passed its type check, and the compiler writes the same code without one. */
async function skipTypeCheck() {
  const file = join(folder, 'tsconfig.base.json');
  const { compilerOptions } = JSON.parse(await readFile(file, 'utf8'));
  await writeFile(file, JSON.stringify({ compilerOptions: { ...compilerOptions, noCheck: true } }));
  if (!compilerOptions.emitDeclarationOnly) return;
  // A bundler writes the code of this release, and no test reads its declarations.
  // The compiler needs at least one project.
  const references = [{ path: 'packages/statechart' }];
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ files: [], references }));
}

await withLock(`${commit}.lock`, async () => {
  // The archive is removed last, so it is still there after an interrupted run.
  if (!existsSync(join(folder, 'package.json')) || existsSync(archive)) {
    await mkdir(folder, { recursive: true });
    execFileSync('git', ['archive', '--output', archive, commit], { cwd: root });
    execFileSync('tar', ['-xf', archive], { cwd: folder });
    await skipTypeCheck();
    await rm(archive);
  }
  // Run for its side effect: the script installs and builds if necessary.
  execFileSync(process.execPath, ['.scripts/synod.mjs', '--version'], { cwd: folder });
  await unshareAddons();
});
