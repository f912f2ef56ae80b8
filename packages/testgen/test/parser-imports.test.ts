import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

/** The modules that may read syntax trees, by folder. To learn what a user's function does, use `summaryOf` instead. */
const READERS = {
  code: 'bind called callee captured comparisons event-types literal-fields source term',
  conditions: 'instrument rewrite tap',
  'in-place': 'direct',
  interpreter: 'facts interpreter scope syntax',
  load: 'arguments chart-source module-syntax stand-in-flow',
  'load/project': 'find holder',
  mutation: 'formula',
  'payloads/infer': 'branches calls event-types flow resolve solve walk',
  previous: 'file values',
  properties: 'compared-names',
  summary: 'send-order send-usage usage-interpreter used',
  upgrade: 'secrets',
  write: 'finish',
};

it('only the listed modules import acorn', () => {
  const source = `${import.meta.dirname}/../src`;
  const listed = Object.entries(READERS).flatMap(([folder, names]) =>
    names.split(' ').map((name) => `${folder}/${name}.ts`),
  );
  const others = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !listed.includes(file),
  );
  expect(others.filter((file) => readFileSync(`${source}/${file}`, 'utf8').includes("'acorn'"))).toEqual([]);
});
