import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

interface Mutant {
  readonly fault: string;
  readonly violates: string;
  /** A seed that is known to find the fault. The test tries later seeds if it no longer does. */
  readonly seed: number;
  readonly edits: readonly { readonly file: string; readonly from: string }[];
}

const pathOf = (file: string) => fileURLToPath(new URL(`../../../${file}`, import.meta.url));
const read = (file: string) => readFileSync(pathOf(file), 'utf8');
const mutants = Object.entries<Mutant>(JSON.parse(read('packages/test-support/src/simulation/cluster/mutants.json')));

const simulate = (...args: string[]) =>
  new Promise<{ violations: { seed: number; property: string }[] }>((resolve, reject) =>
    execFile(process.execPath, [pathOf('.scripts/simulate.mjs'), '--json', ...args], (error, stdout) =>
      stdout ? resolve(JSON.parse(stdout)) : reject(error),
    ),
  );

it('each edit of a mutant matches one place in the source', () => {
  expect.hasAssertions();
  for (const [name, { edits }] of mutants)
    for (const { file, from } of edits) expect(read(file).split(from).length - 1, `${name}: ${from}`).toBe(1);
});

/** The seeds that pass without a mutant. */
const passed = new Set<number | undefined>();

it.for(mutants)('the simulation finds the mutant %s', { tags: ['exhaustive'] }, async ([name, { seed, violates }]) => {
  const [violation] = (await simulate('--mutant', name, '--seed', `${seed}`, '--runs', '300')).violations;
  expect(violation?.property).toBe(violates);
  if (passed.has(violation?.seed)) return;
  expect((await simulate('--seed', `${violation?.seed}`)).violations).toEqual([]);
  passed.add(violation?.seed);
});
