import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { networkLacks } from '@synod/test-support/command/network';
import type { TestDeployment } from '@synod/test-support/command/site';
import { emptyDirectory, startCommandWith } from '@synod/test-support/command/synod';
import { expect, vi } from 'vitest';

const BOOT = fileURLToPath(new URL('boot.sh', import.meta.url));
const PATH = '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Why no machine with systemd and these programs can boot here; undefined if one can. `.ci/run all` installs them. */
export function machineLacks(...programs: string[]): string | undefined {
  const isMissing = (program: string) =>
    spawnSync('/bin/sh', ['-c', `command -v ${program}`], { env: { PATH } }).status;
  const missing = ['/lib/systemd/systemd', 'sudo', ...programs].find(isMissing);
  return networkLacks() ?? (missing && `${missing} is not installed`);
}

/** Boots a host with systemd and its own users and files. Returns a function that runs a script there as root. */
export async function boot({ network, home }: TestDeployment, host: number) {
  await network.add(host);
  const args = [await emptyDirectory(), home, dirname(dirname(process.execPath))];
  const booting = startCommandWith('ip', network.on(host, 'unshare', '--mount', 'sh', BOOT, ...args));
  const [, parent] = await booting.saw(/namespaces of (\d+)/);
  // Until the host has booted, a script would change the real machine.
  await booting.saw(/in its own files/);
  const init = (await readFile(`/proc/${parent}/task/${parent}/children`, 'utf8')).trim();
  const run = async (script: string): Promise<string> => {
    const shell = ['env', '-i', `PATH=${PATH}`, 'HOME=/root', 'LANG=C.UTF-8', 'bash', '-ec', `cd /srv/home\n${script}`];
    const { code, out, err } = await startCommandWith('nsenter', ['--all', '--target', init, ...shell]).ended;
    expect(code, `${script}\n${out}\n${err}`).toBe(0);
    return out;
  };
  await vi.waitFor(() => run('systemctl is-system-running --wait'), { timeout: 120_000, interval: 200 });
  return run;
}

export type Machine = Awaited<ReturnType<typeof boot>>;
