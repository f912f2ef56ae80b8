import { escapeSource, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import { optionsOfReplay, type ReplayFile } from './replay.ts';

export interface AsTestOptions {
  /** The module from which the test imports the specification. Default `@synod/machines/PROTOCOL`. */
  readonly module?: string;
}

/**
 * Generates a Vitest test from a replay file. The test fails while the run still violates the same property.
 * For a mutant, it fails while the mistake is not detected.
 */
export function asTest(file: ReplayFile, options: AsTestOptions = {}): string {
  checkOptions('asTest', options, 'module');
  const { module = `@synod/machines/${file.protocol}` } = options;
  const { mutant, seed, violation } = file;
  const property = violation?.property ?? 'what it promises';
  const mustFail = mutant !== undefined && violation !== undefined;
  const title = !mustFail
    ? `keeps ${property} with seed ${seed}`
    : `finds mutant ${mutant} with seed ${seed}: ${property}`;
  const expectation = !mustFail
    ? `expect(violations).toEqual([]);`
    : `expect(violations.map(({ property }) => property)).toContain(${stringLiteral(property)});`;
  const run = sourceOf(JSON.parse(JSON.stringify(optionsOfReplay(file))), 2, 100);
  const saved = violation && `{ property: ${stringLiteral(property)}, kind: ${stringLiteral(violation.kind)} }`;
  const call = saved
    ? `const { violations, covered } = resimulate(specification, ${saved}, ${run});\n  console.info(\`Covered \${covered}\`);`
    : `const { violations } = simulate(specification, ${run});`;
  return escapeSource(`import { ${saved ? 'resimulate' : 'simulate'} } from '@synod/simulator/run';
import { expect, it } from 'vitest';
import { specification } from ${stringLiteral(module)};

${violation ? `// At ${violation.atMs} ms of simulated time: ${oneLine(violation.message)}\n` : ''}it(${stringLiteral(oneLine(title))}, { timeout: 0 }, () => {
  ${call}
  ${expectation}
});
`);
}

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');
