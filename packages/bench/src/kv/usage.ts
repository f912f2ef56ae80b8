import { readFile } from 'node:fs/promises';

/** The unit of times in `/proc`, which is the same on all systems. */
const TICK_US = 10_000;

/** CPU time that processes have used so far, in microseconds. */
export async function cpuUs(pids: readonly number[]): Promise<number> {
  const times = await Promise.all(
    pids.map(async (pid) => {
      const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
      // After the name in parentheses, which may contain anything: user and system time are fields 14 and 15 of the
      // line.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return Number(fields[11]) + Number(fields[12]);
    }),
  );
  return sum(times) * TICK_US;
}

/** Resident memory of processes, in MB. */
export async function memoryMb(pids: readonly number[]): Promise<number> {
  const sizes = await Promise.all(
    pids.map(async (pid) => Number((await readFile(`/proc/${pid}/status`, 'utf8')).match(/^VmRSS:\s+(\d+) kB/m)?.[1])),
  );
  return sum(sizes) / 1_000;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
