import { check } from '@synod/checker';
import { simulate } from '@synod/simulator';
import { expect, it } from 'vitest';
import { specification } from './specification.js';

it.each(specification.models)('$name: every schedule keeps the properties', ({ configure, nodes }) => {
  const { properties } = check(configure(nodes.default), specification.roles, { strict: true });
  expect(properties.filter(({ verdict }) => verdict !== 'holds')).toEqual([]);
});

it.each(specification.simulations)('$name: random faults do not break them', ({ name: simulation }) => {
  for (let seed = 1; seed <= 20; seed++)
    expect(simulate(specification, { simulation, seed, seconds: 10, strict: true }).violations).toEqual([]);
});
