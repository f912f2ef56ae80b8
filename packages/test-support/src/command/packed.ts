import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { emptyDirectory } from './synod.ts';

export const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));

const call = promisify(execFile);

/** Git refuses another user's checkout unless it is marked as safe. */
export const GIT = { GIT_CONFIG_COUNT: '1', GIT_CONFIG_KEY_0: 'safe.directory', GIT_CONFIG_VALUE_0: '*' };

/** Runs a command as in a fresh terminal, and returns its output. */
export async function runInCleanShell(cwd: string, command: string, ...args: string[]): Promise<string> {
  const {
    VITEST: _,
    VITEST_WORKER_ID: __,
    VITEST_POOL_ID: ___,
    NODE_ENV: ____,
    NODE_OPTIONS: _____,
    ...env
  } = process.env;
  const { stdout } = await call(command, args, { cwd, env: { ...env, ...GIT, NO_COLOR: '1' }, maxBuffer: 64e6 });
  return stdout;
}

let packed: { readonly name: string; readonly bytes: Buffer } | undefined;

/** Packs Synod as users install it, and returns the path of the tarball. Later calls in this process get a copy. */
export async function packTarball(): Promise<string> {
  const folder = await emptyDirectory();
  if (packed) await writeFile(join(folder, packed.name), packed.bytes);
  else {
    await runInCleanShell(ROOT, 'npm', 'pack', '--pack-destination', folder);
    const name = (await readdir(folder)).find((each) => each.endsWith('.tgz')) as string;
    packed = { name, bytes: await readFile(join(folder, name)) };
  }
  return join(folder, packed.name);
}
