/** @module-tag slow */

import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'acorn';
import { expect, it } from 'vitest';
import { nodesIn } from '../src/code/source.ts';

const dist = new URL('../dist/', import.meta.url);

it('no private method uses "super", which ts-jest compiles to invalid code for a target before ES2022', () => {
  const methods = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.js'))
    .map((file) => readFileSync(new URL(file, dist), 'utf8'))
    .filter((code) => code.includes('super.'))
    .flatMap((code) => nodesIn(parse(code, { ecmaVersion: 'latest', sourceType: 'module' })))
    .flatMap((node) =>
      node.type === 'MethodDefinition' && node.key.type === 'PrivateIdentifier' ? { name: node.key.name, node } : [],
    );
  expect(methods).not.toEqual([]);
  const broken = methods.filter(({ node }) => nodesIn(node).some(({ type }) => type === 'Super'));
  expect(broken.map(({ name }) => name)).toEqual([]);
});
