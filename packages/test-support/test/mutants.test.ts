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

it.each(simulations)('the files in mutants/ search for all mutants of %s', (name) => {
  const folder = 'packages/test-support/test/mutants';
  const calls = readdirSync(pathOf(folder))
    .sort()
    .flatMap((file) => read(`${folder}/${file}`).match(RegExp(`findsItsMutants\\('${name}'.*\\)`)) ?? []);
  const parts = calls.map((_, at) => `findsItsMutants('${name}', ${at + 1}, ${calls.length})`);
  expect(calls).toEqual(calls.length > 1 ? parts : [`findsItsMutants('${name}')`]);
});
