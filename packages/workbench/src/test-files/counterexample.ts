import type { recheck } from '@synod/checker';
import { escapeSource, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { usageError } from '@synod/terminal/options';
import type { CounterexampleFile } from '../saved-runs/counterexample-file.ts';

/** Returns the options of `recheck` that repeat the search of a counterexample. */
export function recheckOptionsOf(file: CounterexampleFile): Parameters<typeof recheck>[1] {
  const { model, nodes, faults, mutant, property, draw, steps, search, command } = file;
  // Earlier releases saved the options of the search only in the command.
  if (!search && / --(search|no-)/.test(command))
    throw usageError(`The file lacks the options of its search; save it again with "${command} --save FILE".`);
  const bound = !search?.order && { minSteps: steps.length };
  return JSON.parse(JSON.stringify({ model, nodes, faults, mutant, property, draw, ...bound, ...search }));
}

/**
 * Writes a Vitest test that repeats the search of a counterexample, with the specification from `module`.
 * The test fails while the search finds a violation. For a mutant, it fails if the search finds none.
 */
export function testOfCounterexample(file: CounterexampleFile, module: string): string {
  const { model, mutant, property, kind, steps } = file;
  const mustFail = mutant !== undefined && kind !== 'sometimes';
  const title = mustFail
    ? `finds mutant ${mutant} in model ${model}: ${property}`
    : `keeps ${property} in model ${model}`;
  return escapeSource(`import { recheck } from '@synod/checker';
import { expect, it } from 'vitest';
import { specification } from ${stringLiteral(module)};

// The test repeats the search that found this run:
${steps.map(({ text }, at) => `//   ${at + 1}. ${text.replaceAll(/\s+/g, ' ')}\n`).join('')}it(${stringLiteral(title)}, { timeout: 0 }, async () => {
  const { violation, covered } = await recheck(specification, ${sourceOf(recheckOptionsOf(file), 2, 64)});
  console.info(\`Covered \${covered}\`);
  ${mustFail ? 'expect(violation).toBeDefined();' : 'expect(violation).toBeUndefined();'}
});
`);
}
