/** Minimum total CPU time of all samples, minimum number of samples, and minimum CPU time of one sample. */
const LONG_ENOUGH_MS = 2_000;
const OFTEN_ENOUGH = 3;
const SAMPLE_MS = 50;

/** The number of distinct states of a machine, and how many a search explores per second of CPU time. */
export interface Rate {
  readonly states: number;
  readonly statesPerSecond: number;
}

/**
 * Measures a search, which returns its number of states. The fastest of several samples counts, because other load and
 * cold code can only slow a search down. Do one-time preparations for a machine before the call.
 */
export async function measureSearchRate(search: () => number | Promise<number>): Promise<Rate> {
  const begun = processorMs();
  let fastest = await sample(search);
  for (let times = 1; times < OFTEN_ENOUGH || processorMs() - begun < LONG_ENOUGH_MS; times++) {
    const next = await sample(search);
    if (next.statesPerSecond > fastest.statesPerSecond) fastest = next;
  }
  return fastest;
}

async function sample(search: () => number | Promise<number>): Promise<Rate> {
  const begun = processorMs();
  let states = 0;
  let all = 0;
  let passed = 0;
  do {
    states = await search();
    all += states;
    passed = processorMs() - begun;
  } while (passed < SAMPLE_MS);
  return { states, statesPerSecond: (all / passed) * 1_000 };
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
