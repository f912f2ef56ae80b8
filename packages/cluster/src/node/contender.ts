import { appendFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { type CoordinateOptions, coordinate, type Leadership } from '@synod/replicated';

/** A moment at which a node did the job that all nodes want to do. */
export interface JobMoment {
  readonly token: number;
  /** On the clock that all processes of this computer share, in milliseconds. */
  readonly at: number;
}

/** Short, so that jobs move often. */
const LEASE_MS = 1_500;
/** Between two notes, and the longest time for which a node does the job, in milliseconds. */
const STEP_MS = 2;
const TURN_MS = 4_000;

const now = (): number => Number(process.hrtime.bigint()) / 1e6;

interface Contender extends Pick<CoordinateOptions, 'system' | 'clock' | 'raft'> {
  readonly nodes: readonly string[];
  readonly file: string;
}

/** Wants to do the job again and again, and notes when it does. */
export async function contend({ nodes, file, ...options }: Contender): Promise<void> {
  const { system } = options;
  const peers = nodes.filter((node) => node !== system.node);
  const { elect } = await coordinate({ ...options, peers, leaseMs: LEASE_MS });
  let isOver = false;
  void system.closed.then(() => {
    isOver = true;
  });
  const work = async ({ token, signal }: Leadership) => {
    const end = now() + Math.random() * TURN_MS;
    for (;;) {
      // First the time, then the signal: the process may be stopped between the two.
      const at = now();
      if (signal.aborted || at > end) return;
      appendFileSync(file, `${JSON.stringify({ token, at } satisfies JobMoment)}\n`);
      await setTimeout(STEP_MS);
    }
  };
  void (async () => {
    while (!isOver) {
      await elect('torture', work, { once: false });
      await setTimeout(STEP_MS);
    }
  })();
}
