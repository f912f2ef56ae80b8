import { existsSync, readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { mutantsOf, pathOf, read } from './mutants/find.ts';

const SOURCES = pathOf('packages/test-support/src/simulation');
const simulations = readdirSync(SOURCES).filter((name) => existsSync(`${SOURCES}/${name}/mutants.json`));

it('each edit of a mutant matches one place in the source', () => {
  expect.hasAssertions();
  for (const { name, edits } of simulations.flatMap(mutantsOf))
    for (const { file, from } of edits) expect(read(file).split(from).length - 1, `${name}: ${from}`).toBe(1);
});

it.each(simulations)('a test searches for the mutants of %s', (name) => {
  expect(read(`packages/test-support/test/mutants/${name}.test.ts`)).toContain(`findsItsMutants('${name}')`);
});
