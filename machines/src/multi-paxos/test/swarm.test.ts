import { upTo } from '@synod/protocol';
import { expect, it } from 'vitest';
import { simulate } from '../../../../packages/simulator/src/index.ts';
import { few } from '../../../../vitest.few.ts';
import { specification } from '../index.ts';

it.each(few(upTo(36), 4))('the swarm finds nothing with seed %i', (seed) => {
  expect(simulate(specification, { simulation: 'swarm', seed, seconds: 2 }).violations).toEqual([]);
});
