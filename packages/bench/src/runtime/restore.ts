import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { median } from 'simple-statistics';

/** The cost of restoring one actor. */
export interface RestoreCost {
  readonly micros: number;
  readonly bytes: number;
}

const CASES = { xstate: 'XState, from JSON in memory', memory: 'Synod, from memory', disk: 'Synod, from disk' };

/** The cost of restoring `count` actors, by case; XState comes first. Each round of a case runs in its own process. */
export async function measureRestore(count: number, rounds: number): Promise<Record<string, RestoreCost>> {
  const directory = await mkdtemp(join(tmpdir(), 'synod-restore-'));
  const program = fileURLToPath(new URL('./restore-process.js', import.meta.url));
  const run = (name: string) =>
    execFileSync(process.execPath, ['--expose-gc', program, name, String(count), directory], { encoding: 'utf8' });
  try {
    run('prepare');
    const all = Array.from({ length: rounds }, () =>
      Object.keys(CASES).map((name): RestoreCost => JSON.parse(run(name))),
    );
    const middle = (at: number, field: keyof RestoreCost) => median(all.map((round) => round[at]?.[field] ?? 0));
    return Object.fromEntries(
      Object.values(CASES).map((title, at) => [title, { micros: middle(at, 'micros'), bytes: middle(at, 'bytes') }]),
    );
  } finally {
    await rm(directory, { recursive: true });
  }
}
