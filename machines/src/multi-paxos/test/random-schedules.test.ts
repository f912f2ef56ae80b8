/** @module-tag slow */

import { few, fewRuns } from '@synod/test-support/few';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { heal, play } from './random-schedules.ts';

describe('over any schedule of messages, timeouts, losses and crashes', () => {
  const table = [
    { size: 3, length: 150, runs: fewRuns(300) },
    { size: 5, length: 250, runs: fewRuns(100) },
  ];
  it.each(few(table))('$size replicas agree, and converge after the faults end', ({ size, length, runs }) => {
    let chosen = 0;
    let words = 0;
    const settings = fc.record({
      window: fc.constantFrom(1, 2, 256),
      maxEntries: fc.constantFrom(1, 2, 256),
      checkQuorum: fc.boolean(),
      seed: fc.nat(),
    });
    fc.assert(
      fc.property(settings, ({ seed, ...options }) => {
        const cluster = play(seed, length, { size, ...options, maxSessions: 3 });
        chosen += cluster.applied.size;
        heal(cluster);
        const replicas = cluster.nodes.map((node) => cluster.replica(node));
        expect(cluster.leader).toBeDefined();
        const known = replicas.map(({ slots, context }) => slots.slice(0, context.chosenThrough).join());
        expect(new Set(known).size, 'one log').toBe(1);
        const [first] = replicas;
        expect(new Set(replicas.map(({ words: each }) => JSON.stringify(each))).size, 'one state').toBe(1);
        // All of the leader's proposals are chosen.
        // Another replica may have accepted a value in a later slot that no majority knows of.
        const leader = cluster.replica(cluster.leader as string).context;
        expect(leader.lastApplied).toBe(leader.log.length);
        expect(new Set(first?.words).size, 'each command once').toBe(first?.words.length);
        words += first?.words.length ?? 0;
      }),
      runs,
    );
    // Guard against runs in which nothing happens.
    expect(chosen).toBeGreaterThan(runs.numRuns * 2);
    expect(words).toBeGreaterThan(runs.numRuns * 2);
  });
});
