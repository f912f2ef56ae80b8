import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';

/** Reads the files below `folder`, by their paths with `/`. `isWanted` selects among the entries of `folder` itself. */
export async function readTree(folder: string, isWanted = (_name: string) => true): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (!isWanted(entry.name)) continue;
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) files.set(entry.name, await readFile(path));
    else for (const [name, content] of await readTree(path)) files.set(`${entry.name}/${name}`, content);
  }
  return files;
}

/** The tarball of the Synod at `root`, which is an installed package or a clone. */
export async function tarballOf(root: string): Promise<Buffer> {
  const script = join(root, '.scripts/pack.mjs');
  if (existsSync(script)) return packClone(script);
  // `npm pack` may run `prepare`, whose script is not installed. `tar` keeps pnpm's hard links, which npm drops.
  const files = await readTree(root, (name) => name !== 'node_modules');
  // A fixed time makes the same package give the same file.
  const mtime = new Date(0);
  const entries = [...files].map(([path, body]) => ({
    header: { name: `package/${path}`, size: body.length, mtime },
    body,
  }));
  return gzipSync(await packTar(entries));
}

async function packClone(script: string): Promise<Buffer> {
  const { packInto } = await import(pathToFileURL(script).href);
  const folder = await mkdtemp(join(tmpdir(), 'synod-pack-'));
  try {
    return await readFile(await packInto(folder));
  } finally {
    await rm(folder, { recursive: true });
  }
}
