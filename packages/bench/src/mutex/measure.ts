import { type Address, nextRandom, type Protocol } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';
import { mean } from 'simple-statistics';
import type { ProgressCallback } from '../membership/table.ts';
import { ALGORITHMS, maxRequestSetSize } from './algorithms.ts';
import { MutexSimulation } from './world.ts';

/** How long a member holds the resource, in message delays. All other requests arrive within this time. */
const HOLD = 10;
/** Rounds in which each member has the resource, after a first one that is not measured. */
const ROUNDS = 3;

export interface MutexRow {
  readonly algorithm: string;
  readonly members: number;
  /** Messages per entry without contention. */
  readonly alone: number;
  /** Messages per entry under full contention. */
  readonly contended: number;
  /** The delay from a release to the next entry under full contention, in message latencies. */
  readonly delay: number;
}

/** The worst-case message counts of Maekawa's algorithm over random schedules. */
export interface MaekawaWorstCase {
  readonly members: number;
  readonly setSize: number;
  readonly schedules: number;
  /** Mean messages per entry in the worst schedule. */
  readonly schedule: number;
  /** Messages of the most expensive entry. */
  readonly entry: number;
  /** The published maximum, 5(K − 1). */
  readonly published: number;
}

export interface MutexReport {
  readonly rows: readonly MutexRow[];
  readonly maekawa: readonly MaekawaWorstCase[];
}

export function measureMutex(
  sizes: readonly number[],
  schedules: number,
  seed: number,
  tell: ProgressCallback,
): MutexReport {
  const rows = ALGORITHMS.flatMap(({ name, protocol }) =>
    sizes.map((members) => {
      tell(`${name}, ${members} members`);
      return {
        algorithm: name,
        members,
        alone: measureAlone(protocol, members),
        ...measureContended(protocol, members, `${seed}`),
      };
    }),
  );
  const { protocol } = ALGORITHMS.find(({ name }) => name === 'maekawa') as (typeof ALGORITHMS)[number];
  const maekawa = sizes.map((members) => {
    tell(`maekawa, ${members} members, ${schedules} schedules`);
    const size = maxRequestSetSize(members);
    const runs = Array.from({ length: schedules }, (_, at) => measureRandom(protocol, members, `${seed}/${at}`));
    const schedule = Math.max(...runs.map((costs) => mean(costs)));
    const entry = Math.max(...runs.flat());
    return { members, setSize: size, schedules, schedule, entry, published: 5 * (size - 1) };
  });
  return { rows, maekawa };
}

/** Members request the resource one at a time, in an order that covers each distance on the ring once. */
function measureAlone(protocol: Protocol, members: number): number {
  const world = new MutexSimulation(
    protocol,
    members,
    () => 1,
    (member) => world.ask(member, 'mutex.release'),
  );
  let at = 0;
  for (let distance = 0; distance < members; distance++) {
    at = (at + distance) % members;
    world.ask(world.members[at] as Address, 'mutex.request');
    world.run();
  }
  return world.messages / members;
}

/** Every member requests the resource again right after releasing it. The order of entries is random. */
function measureContended(protocol: Protocol, members: number, seed: string): Pick<MutexRow, 'contended' | 'delay'> {
  const last = (ROUNDS + 1) * members;
  let entries = 0;
  let releasedAt = 0;
  let waited = 0;
  let before = 0;
  const world = new MutexSimulation(
    protocol,
    members,
    () => 1,
    (member) => {
      entries++;
      if (entries === members) before = world.messages;
      if (entries > members) waited += world.now - releasedAt;
      releasedAt = world.now + HOLD;
      world.ask(member, 'mutex.release', HOLD);
      world.ask(member, 'mutex.request', HOLD);
    },
  );
  const random = randomFrom(seed);
  const order = world.members.map((member) => ({ member, at: random() })).sort((a, b) => a.at - b.at);
  // Each request arrives before the next one is made.
  for (const [at, { member }] of order.entries()) world.ask(member, 'mutex.request', 2 * at);
  world.run(() => entries === last);
  const measured = last - members;
  return { contended: (world.messages - before) / measured, delay: waited / measured };
}

/** The messages that a Maekawa process sends for its own request. All others belong to the receiver's request. */
const OWN = ['Request', 'Yield', 'Release'];

/**
 * Each member requests the resource once, almost simultaneously, with random message delays. Returns the message
 * count of each entry.
 */
function measureRandom(protocol: Protocol, members: number, seed: string): readonly number[] {
  const random = randomFrom(seed);
  const costs = new Map<Address, number>();
  const world = new MutexSimulation(
    protocol,
    members,
    () => -Math.log(1 - random()),
    (member) => world.ask(member, 'mutex.release', random()),
  );
  world.sent = (from, to, type) => {
    const member = OWN.includes(type) ? from : to;
    costs.set(member, (costs.get(member) ?? 0) + 1);
  };
  for (const member of world.members) world.ask(member, 'mutex.request', 2 * random());
  world.run();
  return [...costs.values()];
}

function randomFrom(seed: string): () => number {
  let state = seedFrom(seed);
  return () => {
    const [value, next] = nextRandom(state);
    state = next;
    return value;
  };
}
