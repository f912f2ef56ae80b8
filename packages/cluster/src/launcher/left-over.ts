import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { holderOf } from '@synod/runtime';

/** How long a killed process may take to exit, in milliseconds. */
const GONE_MS = 5_000;

/**
 * Kills the process of a node that outlived its launcher and still has `directory` open. Nodes stop when their launcher
 * is gone, but a paused one cannot. Call it only while no launcher runs on the directory.
 * @returns its process id; undefined if there is none, or if another program holds the directory.
 */
export async function killOrphanedNode(directory: string): Promise<number | undefined> {
  // If the directory cannot be used, its node will say why.
  const pid = await holderOf(directory).catch(() => undefined);
  // The id may come from another container. So the process with this id must also have been started for this directory.
  if (pid === undefined || !(await commandOf(pid)).endsWith(`main.js node ${directory}`)) return undefined;
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    return undefined;
  }
  const deadline = performance.now() + GONE_MS;
  while ((await holderOf(directory)) === pid && performance.now() < deadline) await setTimeout(10);
  return pid;
}

/** The command line of a process; empty if it cannot be read. */
async function commandOf(pid: number): Promise<string> {
  try {
    // Small containers have no `ps`.
    if (process.platform === 'linux')
      return (await readFile(`/proc/${pid}/cmdline`, 'utf8')).replaceAll('\0', ' ').trim();
    return (await promisify(execFile)('ps', ['-ww', '-o', 'args=', '-p', `${pid}`])).stdout.trim();
  } catch {
    return '';
  }
}
