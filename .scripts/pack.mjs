// The tarball of this checkout, for tests and example apps.
import { copyFile, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { whenTarballIsStale, withLock } from './bootstrap.mjs';
import { root, run } from './run.mjs';

const PACKED = '.synod/packed';

/**
 * Puts the tarball of `npm pack` into a folder, and returns its path. It packs again only after a change.
 * Exits if a step fails.
 */
export async function packInto(folder) {
  const code = await run('node', ['.scripts/prepare.mjs'], { tolerate: true });
  if (code !== 0) process.exit(code);
  const { name, version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  const file = `${name}-${version}.tgz`;
  await withLock('tarball.lock', async () => {
    await whenTarballIsStale(`${PACKED}/${file}`, async () => {
      await mkdir(join(root, PACKED), { recursive: true });
      await run('npm', ['pack', '--pack-destination', PACKED], { quiet: true });
    });
    await copyFile(join(root, PACKED, file), join(folder, file));
  });
  return join(folder, file);
}
