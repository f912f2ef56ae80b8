// The program of `npm run simulate`.
import { randomInt } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { RunResult, WorldOptions } from './world.ts';

interface Simulation {
  /** The events that must occur in `COVERING_RUNS` or more seeds with their own plans. */
  readonly REQUIRED?: readonly string[];
  readonly COVERING_RUNS?: number;
  drawPlan(seed: number): object;
  runPlan(plan: object, print: WorldOptions['print']): Promise<RunResult>;
}

const HELP = `Usage: npm run simulate -- [bank | cluster | deployments | entities | subscriptions | transactions | wallets] [options]

Runs real systems under random faults in virtual time. Ends with status 1 if a property is violated.
The default simulation is cluster.

  --seed N       the first seed (default: random)
  --runs N       the number of seeds (default: 1 with --seed)
  --minutes N    starts new seeds for this long (default: 2 without --seed and --runs)
  --plan JSON    replaces fields of each seed's plan, for example '{"pods":5000}'
  --mutant NAME  puts a known fault back into the source
  --keep-going   continues after a violation
  --verbose      prints the plan, faults, checks and logs
  --json         prints the result as JSON`;

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...{ seed: text, runs: text, minutes: text, plan: text, mutant: text },
    ...{ 'keep-going': flag, verbose: flag, json: flag, help: flag },
  },
});
const SIMULATIONS = {
  bank: async () => ({ ...(await import('./bank/plan.ts')), ...(await import('./bank/run.ts')) }),
  cluster: async () => ({ ...(await import('./cluster/plan.ts')), ...(await import('./cluster/run.ts')) }),
  deployments: async () => ({ ...(await import('./deployments/plan.ts')), ...(await import('./deployments/run.ts')) }),
  entities: async () => ({ ...(await import('./entities/plan.ts')), ...(await import('./entities/run.ts')) }),
  subscriptions: async () => ({
    ...(await import('./subscriptions/plan.ts')),
    ...(await import('./subscriptions/run.ts')),
  }),
  transactions: async () => ({
    ...(await import('./transactions/plan.ts')),
    ...(await import('./transactions/run.ts')),
  }),
  wallets: async () => ({ ...(await import('./wallets/plan.ts')), ...(await import('./wallets/run.ts')) }),
};
const chosen = (positionals[0] ?? 'cluster') as keyof typeof SIMULATIONS;
const { drawPlan, runPlan, REQUIRED = [], COVERING_RUNS = 30 }: Simulation = await SIMULATIONS[chosen]();
const print = (line: string) => void process.stdout.write(`${line}\n`);
const progress = (line: string) => void process.stderr.write(`${line}\n`);

function numberOf(name: 'seed' | 'runs' | 'minutes', fallback: number): number {
  const number = Number(values[name] ?? fallback);
  if (number > 0 && (name !== 'seed' || Number.isSafeInteger(number))) return number;
  progress(`Invalid --${name} "${values[name]}"; give a ${name === 'seed' ? 'whole ' : ''}number above 0.`);
  return process.exit(2);
}

async function runOne(plan: object): Promise<RunResult> {
  let uncaught: RunResult['violation'];
  const record = (error: Error) => {
    uncaught ??= { property: 'no unexpected error', message: error.stack ?? String(error), atMs: 0 };
  };
  process.on('uncaughtException', record);
  if (values.verbose) progress(JSON.stringify(plan));
  try {
    const result = await runPlan(plan, values.verbose ? progress : undefined);
    // Node reports unhandled rejections when it returns to the event loop.
    await setImmediate();
    return { ...result, violation: uncaught ?? result.violation };
  } finally {
    process.off('uncaughtException', record);
  }
}

async function main(): Promise<void> {
  const firstSeed = numberOf('seed', randomInt(1, 1e9));
  const maxRuns = numberOf('runs', values.seed && !values.minutes ? 1 : Number.POSITIVE_INFINITY);
  const end = Date.now() + 60_000 * numberOf('minutes', Number.isFinite(maxRuns) ? Number.POSITIVE_INFINITY : 2);
  const changes = JSON.parse(values.plan ?? '{}') as object;
  const flags = `${values.plan ? ` --plan '${values.plan}'` : ''}${values.mutant ? ` --mutant ${values.mutant}` : ''}`;
  const counts: Record<string, number> = {};
  const violations: object[] = [];
  let runs = 0;
  let virtualHours = 0;
  let reportedAt = Date.now();
  const summary = () =>
    `${runs} seeds from ${firstSeed}, ${virtualHours.toFixed(1)} virtual hours, ${violations.length} violations`;
  do {
    const seed = firstSeed + runs++;
    const { violation, ...result } = await runOne({ ...drawPlan(seed), ...changes });
    virtualHours += result.virtualMs / 3_600_000;
    for (const [what, count] of Object.entries(result.counts)) counts[what] = (counts[what] ?? 0) + count;
    if (violation) {
      violations.push({ seed, ...violation });
      progress(`Seed ${seed} violates "${violation.property}" at ${violation.atMs / 1_000} s: ${violation.message}`);
      progress(`  Repeat with: npm run simulate -- ${[...positionals, '--seed', seed].join(' ')}${flags} --verbose`);
      process.exitCode = 1;
      if (!values['keep-going']) break;
    }
    if (Date.now() - reportedAt < 30_000) continue;
    reportedAt = Date.now();
    progress(summary());
  } while (runs < maxRuns && Date.now() < end);
  const missing = runs < COVERING_RUNS || values.plan ? [] : REQUIRED.filter((what) => !counts[what]);
  if (missing.length > 0) {
    progress(`These events never occurred: ${missing.join(', ')}.`);
    process.exitCode = 1;
  }
  if (values.json) return print(JSON.stringify({ firstSeed, runs, virtualHours, violations, counts }));
  for (const what of Object.keys(counts).sort()) print(`${String(counts[what]).padStart(9)}  ${what}`);
  print(summary());
}

if (values.help) print(HELP);
else await main();
