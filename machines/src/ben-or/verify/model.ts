import type { CheckConfiguration, Message, NodeView } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { BenOrContext } from '../context.ts';
import { BITS, type Bit, type Vote } from '../messages.ts';
import { isLateVote } from '../rules.ts';
import { consensusCluster, splitInitialValues } from './cluster.ts';
import { decides, processesOf, safety, termination } from './properties.ts';

const properties = [...safety, ...BITS.map(decides)];
const THREE = { default: 3, min: 3, max: 3 };

/** Both papers assume no timeouts and no message loss. FIFO channels keep the state space small. */
const ASYNCHRONOUS = { timerMayFire: () => false, network: { order: 'fifo' } } as const;

const inTwoRounds = (nodes: readonly NodeView[]) => processesOf(nodes).every(({ context }) => context.round <= 2);

function stale({ context }: NodeView, message: Message): boolean {
  const process = context as BenOrContext;
  if (message.type === 'Reminder') return false;
  return process.decision !== null || (message.type !== 'Decision' && isLateVote(process, message as Vote));
}

/** A model in which the checker explores both outcomes of every coin toss. */
function anyCoins(count: number): CheckConfiguration {
  const { members, requests } = consensusCluster(splitInitialValues(count), 'embedder');
  const falls = members.flatMap(({ address: to }) =>
    BITS.map((value) => ({ to, event: { type: 'coin.fall', value }, times: 'always' as const })),
  );
  return { ...ASYNCHRONOUS, members, requests: [...requests, ...falls], properties, stale, within: inTwoRounds };
}

/**
 * All runs of the deterministic protocol from these initial values, of any number of rounds.
 * A crash would add no decision: to the others, it looks like a process whose messages are still in flight.
 */
export const deterministicConfiguration = (values: readonly Bit[]): CheckConfiguration => ({
  ...consensusCluster(values, 'zero'),
  ...ASYNCHRONOUS,
  properties,
  ordered: ['round'],
  stale,
});

export const models: readonly Model[] = [
  {
    name: 'coins',
    about:
      'Two rounds from different values, with any result of each coin. Of three processes, two equal reports allow a proposal, and two equal proposals decide.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: anyCoins,
    expected: [{ nodes: 3, distinct: 15_013, depth: 22 }],
  },
  {
    name: 'crash',
    about: 'Two rounds from different values. Messages may overtake each other, and one process may crash for good.',
    nodes: THREE,
    configure: (count) => ({
      ...anyCoins(count),
      network: { order: 'unordered' },
      faults: { crashes: 1, restarts: false },
    }),
    expected: [{ nodes: 3, distinct: 601_126, depth: 25 }],
  },
  {
    name: 'restart',
    about:
      'Two rounds in which the coin shows 0. One process may crash and restart. Processes send reminders when no message is in flight.',
    nodes: THREE,
    configure: (count) => ({
      ...consensusCluster(splitInitialValues(count), 'zero'),
      ...ASYNCHRONOUS,
      properties,
      faults: { crashes: 1 },
      timerMayFire: (_timer, _members, { inFlight }) => inFlight.length === 0,
      stale,
      within: inTwoRounds,
    }),
    expected: [{ nodes: 3, distinct: 342_063, depth: 31 }],
  },
  {
    name: 'deterministic',
    about:
      'The coin always shows 0. From the values 0, 1, 1 both decisions are possible, and no number of rounds violates safety.',
    nodes: THREE,
    configure: (count) => deterministicConfiguration(splitInitialValues(count)),
    expected: [{ nodes: 3, distinct: 2_655, depth: 25 }],
  },
  {
    name: 'flp',
    about: 'The coin always shows 0. A run can then go on forever without a decision, although every message arrives.',
    nodes: THREE,
    configure: (count) => ({
      ...consensusCluster(splitInitialValues(count), 'zero'),
      ...ASYNCHRONOUS,
      properties: [termination],
      ordered: ['round'],
      within: (nodes) => !termination.holds(nodes),
      // Bounds the network instead of dropping messages with `stale`, because a fair run delivers late messages too.
      maxInFlight: 4,
    }),
    expected: [{ nodes: 3, distinct: 26_338, depth: 43, violates: ['Termination'] }],
  },
];
