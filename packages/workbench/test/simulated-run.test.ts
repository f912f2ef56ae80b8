import { specification } from '@synod/machines/raft';
import { simulateUntil, type Violation } from '@synod/simulator';
import { configurationOf } from '@synod/simulator/internal';
import { expect, it } from 'vitest';
import { verdictsOfSimulation } from '../src/labs/simulated-run.ts';

const options = { simulation: 'swarm', seed: 1, seconds: 1 };
const configuration = configurationOf(specification, options);
const held = simulateUntil(specification, options, {});

it.each<Pick<Violation, 'kind' | 'property'>>([
  { kind: 'progress', property: configuration.majority?.about ?? '' },
  { kind: 'progress', property: configuration.progress?.about ?? '' },
  { kind: 'step', property: 'the rule of an oracle' },
  { kind: 'assertion', property: 'the message of an assertion' },
])('the verdicts on a simulation name the violated property and no other: $property', (violation) => {
  const violations = [{ ...violation, atMs: 1_000, message: 'It was violated.' }];
  const { properties } = verdictsOfSimulation(configuration, { ...held, result: { ...held.result, violations } });
  expect(properties.filter(({ verdict }) => verdict === 'violated')).toMatchObject([{ name: violation.property }]);
});
