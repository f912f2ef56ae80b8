import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

interface Mutant {
  readonly fault: string;
  readonly violates: string;
  /** A seed that is known to find the fault. The test tries later seeds if it no longer does. */
  readonly seed: number;
  /** Limits a run to the ingredients that the fault needs. */
  readonly plan?: object;
  readonly edits: readonly { readonly file: string; readonly from: string }[];
}

export const pathOf = (file: string) => fileURLToPath(new URL(`../../../../${file}`, import.meta.url));
export const read = (file: string) => readFileSync(pathOf(file), 'utf8');

export const mutantsOf = (simulation: string) =>
  Object.entries<Mutant>(JSON.parse(read(`packages/test-support/src/simulation/${simulation}/mutants.json`))).map(
    ([name, mutant]) => ({ ...mutant, name }),
  );

const simulate = (...args: string[]) =>
  new Promise<{ violations: { seed: number; property: string }[] }>((resolve, reject) =>
    execFile(process.execPath, [pathOf('.scripts/simulate.mjs'), '--json', ...args], (error, stdout) =>
      stdout ? resolve(JSON.parse(stdout)) : reject(error),
    ),
  );

/** Runs without a mutant need no bundle of their own, so they share this process and its compiled code. */
async function violationWithoutMutant(simulation: string, seed: number, plan: object) {
  const { drawPlan } = await import(`../../src/simulation/${simulation}/plan.ts`);
  const { runPlan } = await import(`../../src/simulation/${simulation}/run.ts`);
  return (await runPlan({ ...drawPlan(seed), ...plan })).violation;
}

/** The runs that pass without a mutant. */
const passed = new Set<string>();

/** Declares a test for each mutant of a simulation, or for one of `parts` parts. A file must fit into a share. */
export function findsItsMutants(simulation: string, part = 1, parts = 1): void {
  const mutants = mutantsOf(simulation).filter((_, at) => at % parts === part - 1);
  it.for(mutants)('the simulation finds the mutant $name', async ({ name, seed, violates, plan = {} }) => {
    const base = [simulation, '--plan', JSON.stringify(plan)];
    const { violations } = await simulate(...base, '--mutant', name, '--seed', `${seed}`, '--runs', '300');
    const violation = violations[0] ?? expect.fail('no seed finds the mutant');
    expect(violation.property).toBe(violates);
    const run = [...base, violation.seed].join();
    if (passed.has(run)) return;
    expect(await violationWithoutMutant(simulation, violation.seed, plan)).toBeUndefined();
    passed.add(run);
  });
}
