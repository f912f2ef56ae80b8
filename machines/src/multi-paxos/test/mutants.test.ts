/** @module-tag slow */

import type { Protocol } from '@synod/protocol';
import { AssertionError } from '@synod/statechart/internal';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../../_shared/replicated/index.ts';
import { mutantsOf } from '../verify/mutants.ts';
import { PaxosTestCluster } from './cluster.ts';
import { play } from './random-schedules.ts';
import { at, journal, protocol } from './support.ts';

/** These mutants break only progress, which takes simulated time. */
const OF_PROGRESS = ['never-steps-down', 'stands-again-unheard', 'answers-rivals', 'queues-retries'];
const mutants = mutantsOf(journal as unknown as StateMachine).filter(({ name }) => !OF_PROGRESS.includes(name));

/** Scripted schedules for mutants that random schedules rarely expose. */
const schedules: Readonly<Record<string, (cluster: PaxosTestCluster) => void>> = {
  // n1 proposes x, but no other replica receives it. n2 gets y chosen in a higher ballot. Then n1 asks only n3.
  'takes-lowest-ballot': (cluster) => {
    cluster.timeout('n1');
    cluster.settle();
    cluster.propose('n1', 'x');
    cluster.drop();
    cluster.timeout('n2');
    cluster.settle(({ to }) => to !== at('n1'));
    cluster.drop();
    cluster.propose('n2', 'y');
    cluster.settle(({ to, message }) => to === at('n3') && message.type === 'Accept');
    const answer = cluster.network.filter(({ message }) => message.type === 'Accepted');
    cluster.drop();
    cluster.heartbeat('n1');
    cluster.settle(({ to }) => to !== at('n2'));
    cluster.drop();
    cluster.timeout('n1');
    cluster.settle(({ to }) => to !== at('n2'));
    cluster.network = answer;
    cluster.settle();
  },
  // n2's Promise for n1's first ballot is delayed until n1 prepares its second. Meanwhile, n2 has accepted y from n3.
  'counts-late-answers': (cluster) => {
    cluster.timeout('n1');
    cluster.settle(({ to }) => to === at('n2'));
    const late = cluster.network.filter(({ message }) => message.type === 'Promise');
    cluster.drop();
    cluster.timeout('n3');
    cluster.settle(({ to }) => to !== at('n1'));
    cluster.propose('n3', 'y');
    cluster.settle(({ to }) => to !== at('n1'));
    cluster.drop();
    cluster.timeout('n1');
    cluster.drop();
    cluster.network = late;
    cluster.settle(({ message }) => message.type === 'Promise');
    cluster.propose('n1', 'x');
    cluster.settle(({ message }) => message.type !== 'Heartbeat');
  },
};

/** Runs `runs` schedules. Returns the name of the first violated property, or the machine's failed assertion. */
function complaint(of: Protocol, runs: number, schedule?: (cluster: PaxosTestCluster) => void): string | undefined {
  for (let seed = 1; seed <= runs; seed++) {
    const settings = { size: 3, window: [1, 2, 256][seed % 3] as number, of };
    try {
      // A scripted schedule starts ballots regardless of which replicas answer.
      const cluster = schedule ? new PaxosTestCluster({ ...settings, checkQuorum: false }) : play(seed, 200, settings);
      schedule?.(cluster);
      cluster.check();
      for (const node of cluster.nodes) {
        const { words } = cluster.replica(node);
        if (new Set(words).size < words.length) return 'linearizability';
      }
    } catch (error) {
      if (error instanceof AssertionError) return error.message;
      throw error;
    }
  }
  return undefined;
}

describe('each mutant violates the properties that it lists', { tags: 'exhaustive' }, () => {
  it.each(mutants)('$name', ({ name, mutate, violates }) => {
    const broken = complaint(mutate(protocol as Protocol), 500, schedules[name]);
    expect(broken).toBeDefined();
    const properties = protocol.properties.map((property) => property.name);
    if (properties.includes(broken as string)) expect(violates).toContain(broken);
  });

  it.each([undefined, ...Object.values(schedules)])('and the correct protocol violates none', (schedule) => {
    expect(complaint(protocol as Protocol, 100, schedule)).toBeUndefined();
  });
});
