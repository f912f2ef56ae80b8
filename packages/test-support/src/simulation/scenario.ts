import { expect } from 'vitest';
import type { LinkQuality } from './link.ts';
import { SimulatedWorld } from './world.ts';

/** The worst link that Synod is tested on. */
export const SLOW_LINKS: LinkQuality = { megabits: 1, roundTripMs: 300 };

/** Runs a test's own scenario in a simulated world, and fails the test on a violation. */
export async function runScenario(
  links: LinkQuality,
  scenario: (world: SimulatedWorld) => Promise<void>,
): Promise<void> {
  const world = new SimulatedWorld({ seed: 1, links });
  await world.run(() => scenario(world));
  expect(world.violation).toBeUndefined();
}
