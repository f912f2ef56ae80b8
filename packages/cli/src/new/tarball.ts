import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { assert } from '@synod/protocol';

const BLOCK = 512;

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
  const entries = [...files].flatMap(([path, content]) => [
    headerOf(`package/${path}`, content.length),
    content,
    Buffer.alloc(-content.length & (BLOCK - 1)),
  ]);
  return gzipSync(Buffer.concat([...entries, Buffer.alloc(2 * BLOCK)]));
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

/** The header of a file in POSIX's format ustar. */
function headerOf(path: string, size: number): Buffer {
  const header = Buffer.alloc(BLOCK);
  const slash = path.lastIndexOf('/');
  const [prefix, name] = [path.slice(0, slash), path.slice(slash + 1)];
  assert(Buffer.byteLength(name) <= 100 && Buffer.byteLength(prefix) <= 155, `${path} fits into a tarball`);
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`;
  header.write(name);
  // Mode, owner, group, size, time, a blank checksum, and the type of a plain file.
  header.write(`${octal(0o644, 7)}${octal(0, 7)}${octal(0, 7)}${octal(size, 11)}${octal(0, 11)}${' '.repeat(8)}0`, 100);
  header.write('ustar\x0000', 257);
  header.write(prefix, 345);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 6), 148);
  return header;
}
