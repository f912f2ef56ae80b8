import { type Address, address, streamOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { Simulation } from '@synod/protocol/internal/verify';
import { KEEP_MS, MAX_VOTE_RETRIES, RETRY_MS } from '../timing.ts';
import { ALL_ENDED_GOAL, haveAllTransactionsEnded, oracles, reachedStates } from './oracles.ts';
import type { ShardSettings, TransactionPart } from './shard-entry.ts';

/** A run has at most this many transactions, because each shard keeps its history for the oracles. */
const MAX_TRANSACTIONS = 60;

/** The store forgets an outcome as soon as its client has it, so `keepMs` is often short. */
const drawSettings = (stream: RandomStream): ShardSettings => ({
  retryMs: stream.pick([20, 100, 300, RETRY_MS]),
  keepMs: stream.pick([1, 1, 200, 3_000, KEEP_MS]),
  maxTimeouts: stream.pick([0, 1, MAX_VOTE_RETRIES, MAX_VOTE_RETRIES, 20]),
  maxQueue: stream.pick([1, 3, 12, 12]),
});

const drawLoad = (stream: RandomStream) => ({
  keys: stream.pick([1, 2, 6]),
  /** The longest time between two bursts of transactions. */
  gapMs: stream.pick([100, 500, 3_000]),
  burst: stream.pick([1, 2, 5]),
  /** The probability of each of these: a comparison fails, a branch is impossible, a delivery fails. */
  setbacks: stream.pick([0, 0.05, 0.2]),
  transactions: stream.pick([1, 3, 10, 30, MAX_TRANSACTIONS]),
  /** The time between two stray acknowledgements; 0: there are none. */
  straysMs: stream.pick([0, 0, 10, 50]),
});

type Load = ReturnType<typeof drawLoad>;

function drawPart(stream: RandomStream, { keys, setbacks }: Load): TransactionPart {
  const some = () => upTo(stream.pick([0, 1, 1, 2])).map(() => `k${stream.integer(1, keys)}`);
  return { reads: some(), writes: some(), holds: !stream.chance(setbacks), isImpossible: stream.chance(setbacks) };
}

function drawRequests(stream: RandomStream, shards: readonly Address[], load: Load, seconds: number) {
  let atMs = 0;
  const requests = upTo(load.transactions).flatMap(() => {
    atMs += stream.integer(1, stream.chance(1 / load.burst) ? load.gapMs : 3);
    const chosen = stream.shuffle(shards).slice(0, stream.pick([1, 2, 2, 2, 3, shards.length]));
    const participants = shards.filter((each) => chosen.includes(each));
    const to = participants[0] as Address;
    const parts = participants.map(() => drawPart(stream, load));
    const begin = { to, atMs, event: { type: 'transaction.begin', participants, parts } };
    const failure = { to, atMs: atMs + stream.integer(1, 20), event: { type: 'delivery.failed' } };
    return stream.chance(load.setbacks) ? [begin, failure] : [begin];
  });
  return [...requests, ...straysOf(shards, load, seconds)]
    .filter((each) => each.atMs < seconds * 1_000)
    .sort((a, b) => a.atMs - b.atMs);
}

/**
 * Generates Acks for an already forgotten transaction. The replies keep messages flowing after the last transaction.
 * The simulator needs that traffic, because it replays an old message (an echo) only when another is sent.
 */
function straysOf([to, from]: readonly Address[], { straysMs }: Load, seconds: number) {
  const event = { type: 'Ack', id: 's1.0', result: null };
  const count = straysMs > 0 ? (seconds * 1_000) / straysMs : 0;
  return upTo(Math.floor(count)).map((turn) => ({
    to: to as Address,
    from: from as Address,
    atMs: turn * straysMs,
    event,
  }));
}

export const swarm: Simulation = {
  name: 'swarm',
  about:
    'Each seed draws the number of shards, their settings, the transactions with their conflicts, and the faults. A crash is a change of the leader of a shard.',
  swarm: true,
  nodes: { default: 5, min: 2, max: 9 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes, seed = 1, seconds = 60 }) => {
    const stream = streamOf(seed, 'replicated-commit', 'settings');
    const load = drawLoad(stream);
    const common = drawSettings(stream);
    const unevenness = stream.pick([0, 0.5]);
    const members = upTo(nodes).map((node) => ({
      address: address('shard', `s${node}`),
      role: 'shard',
      input: stream.chance(unevenness) ? drawSettings(stream) : common,
      changesOnRestart: stream.chance(unevenness) ? [drawSettings(stream), drawSettings(stream)] : [],
    }));
    const shards = members.map((each) => each.address);
    return {
      members,
      requests: drawRequests(streamOf(seed, 'replicated-commit', 'transactions'), shards, load, seconds),
      properties: reachedStates,
      oracles,
      echoes: true,
      progress: { about: ALL_ENDED_GOAL, withinMs: 2 * KEEP_MS, holds: haveAllTransactionsEnded },
      drawn: [
        `load: ${JSON.stringify(load)}`,
        ...members.map((each) => `${each.address}: ${JSON.stringify([each.input, ...each.changesOnRestart])}`),
      ],
    };
  },
};
