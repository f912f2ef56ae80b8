import { setImmediate } from 'node:timers/promises';
import { getHeapSnapshot } from 'node:v8';
import { packValue, unpackValue } from '@synod/runtime/internal/wire';
import { SILENCE_PERIODS } from './bounds.ts';
import type { Deployment } from './deployment.ts';
import { clusterOf } from './workloads/membership.ts';

// Members and registered names that come and go have recognisable names. These oracles look for them in all frames and
// in the whole heap, so they need no knowledge of the tables that could keep them.

/** Immutable caches the hashes of 255 strings, and V8 keeps a few more. */
const CACHED_NAMES = 300;

function collectGone({ plan, pods }: Deployment, text: string, found: Set<string>): void {
  for (const [name] of text.matchAll(new RegExp(`(pod|name)-${plan.seed}-\\d+-x`, 'g')))
    if (!pods.includes(name)) found.add(name);
}

const describe = (names: Set<string>) => `${names.size} that have gone, such as ${[...names].slice(0, 3).join(', ')}`;

/** Stops the work of the apps, waits, and checks that no frame has a name that has gone. */
export async function checkTraffic(deployment: Deployment): Promise<void> {
  const { world, plan } = deployment;
  const found = new Set<string>();
  let frames = 0;
  deployment.phase = 'idle';
  await world.sleep(SILENCE_PERIODS * plan.periodMs);
  world.network.taps.add((frame) => {
    frames++;
    collectGone(deployment, frame.toString('latin1'), found);
  });
  await world.sleep(60 * plan.periodMs);
  const problem = frames === 0 ? 'no frame was sent' : found.size > 0 && `frames name ${describe(found)}`;
  world.check('traffic follows the live members and names', problem);
}

/** Checks that the heap has no names that have gone, except for those in `cluster.gone`. Call it after the run. */
export async function checkMemory(deployment: Deployment): Promise<void> {
  // Callbacks on the real event loop refer to stopped systems.
  await setImmediate();
  // The decoder caches 1,024 recent keys. These keys replace them all.
  unpackValue(packValue(Object.fromEntries(Array.from({ length: 10_000 }, (_, index) => [`k${index}`, 0]))));
  const found = new Set<string>();
  for await (const chunk of getHeapSnapshot()) collectGone(deployment, chunk.toString('latin1'), found);
  for (const each of deployment.running.values()) for (const { node } of clusterOf(each).gone) found.delete(node);
  const problem = found.size > CACHED_NAMES && `the heap has ${describe(found)}`;
  deployment.world.check('memory follows the live members and names', problem);
}
