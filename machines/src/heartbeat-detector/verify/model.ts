import type { CheckConfiguration, NodeView, Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { Model } from '@synod/protocol/internal/verify';
import { detectorCluster, detectorViews, MONITORED_ADDRESS, properties } from './cluster.ts';

/**
 * Timeouts that grow from 1 to a bound in steps of 1.
 * A detector may make bound − 1 mistakes before its timeout exceeds every delay.
 */
const timeoutsUpTo = (bound: number) => ({ timeoutMs: 1, incrementMs: 1, maxTimeoutMs: bound });

type Timer = Parameters<NonNullable<CheckConfiguration['timerMayFire']>>[0];

const isOf = (delay: string, { id }: Timer): boolean => id.startsWith(`xstate.after.${delay}.`);

/**
 * Models Chandra and Toueg's partial synchrony, in which delays are bounded from some unknown time on. A timeout
 * below the bound may fire too early. A timeout at the bound fires only when the process is down and none of its
 * heartbeats is in flight.
 */
const boundedDelays = (timer: Timer, nodes: readonly NodeView[], network: NetworkView): boolean => {
  const { actor } = timer;
  // A detector repeats a message only after the previous one and its answer have arrived.
  // This keeps the state space finite.
  if (isOf('suspicionInterval', timer))
    return !network.inFlight.some(({ from, to, message }) => (message.type === 'Withdrawal' ? to : from) === actor);
  if (!isOf('timeout', timer)) return true;
  const watcher = detectorViews(nodes).find((each) => each.actor === actor);
  if (!watcher || watcher.context.timeoutMs < watcher.context.maxTimeoutMs) return true;
  const heart = nodes.find((each) => each.actor === MONITORED_ADDRESS);
  return !heart?.up && !network.inFlight.some(({ to, message }) => to === actor && message.type === 'Heartbeat');
};

/**
 * In addition, a heartbeat is sent only after the previous one has arrived or is lost,
 * so that the cycle search terminates.
 */
const paced = (timer: Timer, nodes: readonly NodeView[], network: NetworkView): boolean =>
  isOf('heartbeatInterval', timer)
    ? !network.inFlight.some(({ from }) => from === MONITORED_ADDRESS)
    : boundedDelays(timer, nodes, network);

const accuracy = (bound: number): Property => ({
  name: 'Eventual Strong Accuracy',
  about: `Each detector wrongly suspects a live process fewer than ${bound} times.`,
  source:
    'Chandra and Toueg: there is a time after which no correct process is suspected: of one that lives there are only so many mistakes',
  kind: 'always',
  holds: (nodes: readonly NodeView[]) => detectorViews(nodes).every(({ context }) => context.mistakes < bound),
});

/**
 * ◇P on every fair path. Every timer that stays set eventually fires. So if the process stays up, each detector makes
 * all the mistakes that its timeouts allow, and then trusts it. If it crashes, all report it as failed.
 * A heartbeat still in flight may reveal one more mistake; "Eventual Strong Accuracy" bounds their number.
 */
const eventuallyPerfect: Property = {
  name: 'Eventually Perfect',
  about: 'In the end, all detectors trust a live process, and declare a crashed one failed.',
  source: 'Chandra and Toueg: strong completeness and eventual strong accuracy',
  kind: 'eventually',
  holds: (nodes: readonly NodeView[]) =>
    detectorViews(nodes).every(({ value, context }) =>
      nodes.some(({ actor, up }) => actor === MONITORED_ADDRESS && up)
        ? value === 'alive' && context.timeoutMs === context.maxTimeoutMs
        : value === 'failed',
    ),
};

const sometimes = (name: string, source: string, state: string): Property => ({
  name,
  about: `In some run, a detector considers the process ${state}.`,
  source,
  kind: 'sometimes',
  holds: (nodes: readonly NodeView[]) => detectorViews(nodes).some(({ value }) => value === state),
});

const suspected = sometimes('A process is suspected', 'Chandra and Toueg', 'suspected');
const failed = sometimes('A process is held failed', 'several sources', 'failed');

const laterLife: Property = {
  name: 'A later life is heard of',
  about: 'In some run, a detector hears from a process that has restarted.',
  source: 'a process that starts again',
  kind: 'sometimes',
  holds: (nodes: readonly NodeView[]) => detectorViews(nodes).some(({ context }) => context.life > 1),
};

/** Several queued heartbeats are equivalent to the last one. */
const network = { order: 'fifo', lossy: true, capacity: 2 } as const;

/** The checker's clock never advances, so a heartbeat's arrival time can be ignored when comparing states. */
const ignored = ['lastAt'];

/** A model in which only the monitored process may crash. `faults` limits crashes and message losses. */
const perfect = (count: number, faults: CheckConfiguration['faults'] & object): CheckConfiguration => ({
  members: detectorCluster(count, timeoutsUpTo(2)).map((member) => ({
    ...member,
    stable: member.address !== MONITORED_ADDRESS,
  })),
  properties: [...properties, accuracy(2), eventuallyPerfect],
  network: { order: 'fifo' },
  ignored,
  faults,
  timerMayFire: paced,
});

export const detectorModels: readonly Model[] = [
  {
    name: 'accuracy',
    about:
      'The process never crashes, and the timeouts of the detectors are too short at first. Each detector makes a limited number of mistakes.',
    nodes: { default: 2, min: 2, max: 3 },
    configure: (count) => ({
      members: detectorCluster(count, timeoutsUpTo(3)),
      properties: [...properties, accuracy(3), suspected],
      network,
      ignored,
      timerMayFire: boundedDelays,
    }),
    expected: [{ nodes: 2, distinct: 9_651, depth: 18 }],
  },
  {
    name: 'eventually-perfect',
    about:
      'The process may crash permanently at any time, and one message may be lost. On every fair path, all detectors finally consider it failed, or trust it forever.',
    nodes: { default: 2, min: 1, max: 2 },
    configure: (count) => perfect(count, { crashes: 1, restarts: false, drops: 1 }),
    expected: [
      { nodes: 2, distinct: 9_599, depth: 18 },
      { nodes: 1, distinct: 46, depth: 9 },
    ],
  },
  {
    name: 'crash',
    about: 'The process may crash at any time, and may restart.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      members: detectorCluster(count, timeoutsUpTo(3)),
      properties: [...properties, accuracy(3), suspected, failed, laterLife],
      network: { ...network, capacity: 1 },
      ignored,
      faults: { crashes: 1 },
      timerMayFire: boundedDelays,
      within: (nodes: readonly NodeView[]) => detectorViews(nodes).every(({ context }) => context.life <= 2),
    }),
    expected: [{ nodes: 2, distinct: 29_636, depth: 23 }],
  },
  {
    name: 'completeness',
    about: 'The process does not exist. On every fair path, all detectors finally consider it failed.',
    nodes: { default: 3, min: 1, max: 3 },
    configure: (count) => ({
      members: detectorCluster(count, timeoutsUpTo(3)).filter(({ address }) => address !== MONITORED_ADDRESS),
      properties: [
        ...properties,
        {
          name: 'Strong Completeness',
          about: 'In the end, every detector declares a crashed process failed.',
          source:
            'Chandra and Toueg: eventually every process that crashes is permanently suspected by every correct process',
          kind: 'eventually' as const,
          holds: (nodes: readonly NodeView[]) => detectorViews(nodes).every(({ value }) => value === 'failed'),
        },
      ],
      network: { order: 'unordered' as const },
      timerMayFire: boundedDelays,
    }),
    expected: [
      { nodes: 3, distinct: 6_185, depth: 19 },
      { nodes: 2, distinct: 28, depth: 7 },
    ],
  },
];
