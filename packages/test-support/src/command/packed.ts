import { execFile } from 'node:child_process';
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

const PACK = `const { packInto } = await import('./.scripts/pack.mjs');
process.stdout.write(await packInto(process.argv[1]));`;

/** Packs Synod as users install it, and returns the path of the tarball in `folder`. */
export const packTarballInto = (folder: string): Promise<string> =>
  runInCleanShell(ROOT, process.execPath, '--input-type=module', '--eval', PACK, folder);

/** As `packTarballInto`, with a folder that is removed after the test. */
export const packTarball = async (): Promise<string> => packTarballInto(await emptyDirectory());
