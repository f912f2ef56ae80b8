import { fuzzRuns } from '@synod/test-support/fuzz';
import { expect } from 'vitest';

/** A run that has not covered what it requires goes on for at most this many seeds. */
const MAX_SEEDS = 1_000;

interface Campaign<TPlan> {
  /** Cheap seeds that together cover `required`. They come first, unless `FUZZ_SEED` chooses another start than 1. */
  readonly seeds: readonly number[];
  /** The least number of seeds in `npm run test:all`. */
  readonly runs: number;
  /** Its part of `FUZZ_MINUTES`. */
  readonly share: number;
  /** What must occur in every run. */
  readonly required: readonly string[];
  /** What must also occur with a `FUZZ_MINUTES` of 10 or more. */
  readonly rare: readonly string[];
  planOf(seed: number): TPlan;
  compare(plan: TPlan): Promise<{ readonly faults: readonly string[]; readonly covered: readonly string[] }>;
}

/** Compares seed after seed, and fails if there is a disagreement, or if something required never occurred. */
export async function runCampaign<TPlan>({
  seeds,
  runs,
  share,
  required,
  rare,
  planOf,
  compare,
}: Campaign<TPlan>): Promise<void> {
  const { seed: first, numRuns } = fuzzRuns(runs);
  const minutes = Number(process.env.FUZZ_MINUTES ?? 0);
  const end = performance.now() + minutes * share * 60_000;
  const counts = new Map<string, number>();
  const disagreements: string[] = [];
  const gaps = () => [...required, ...(minutes >= 10 ? rare : [])].filter((name) => !counts.has(name));
  const isDue = (done: number) =>
    done < numRuns || performance.now() < end || (done < MAX_SEEDS && disagreements.length === 0 && gaps().length > 0);
  const chosen = first === 1 ? seeds : [];
  for (let done = 0; isDue(done); done++) {
    const seed = chosen[done] ?? first + done - chosen.length;
    const plan = planOf(seed);
    const { faults, covered } = await compare(plan).catch((error) => ({ faults: [error.stack], covered: [] }));
    for (const name of new Set(['seeds', ...covered])) counts.set(name, (counts.get(name) ?? 0) + 1);
    if (faults.length > 0)
      disagreements.push([`FUZZ_SEED=${seed}: ${JSON.stringify({ ...plan, rules: undefined })}`, ...faults].join('\n'));
  }
  const lines = [...counts]
    .filter(([name]) => !name.startsWith('template '))
    .map(([name, times]) => `${name}: ${times}`);
  process.stdout.write(`The differential test covered ${lines.sort().join(', ')}.\n`);
  expect(disagreements.length, `${disagreements.slice(0, 8).join('\n\n')}\n`).toBe(0);
  expect(gaps(), 'never occurred').toEqual([]);
}
