import { coordinate } from '@synod/replicated';
import { createMachine, fromPromise } from 'xstate';
import { ignoreCoded } from '../cluster/deployment.ts';
import { type Incarnation, type SimulatedWorld, STOPS } from '../world.ts';
import type { Plan } from './plan.ts';

/** The time after an outage within which the singleton must work again, in milliseconds. */
const RETURN_MS = 180_000;

/**
 * A singleton polls a database, and does not handle its errors.
 * The database is away for minutes, and nodes may restart meanwhile.
 */
export async function runSingleton(world: SimulatedWorld, { size, raft, hasFaults }: Plan): Promise<void> {
  const random = world.random('singleton');
  const nodes = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  const running = new Map<string, Incarnation>();
  let isUp = true;
  let polledAt = 0;
  const poll = fromPromise(async () => {
    if (!isUp) throw new Error('ECONNREFUSED');
    polledAt = world.time.now();
  });
  const poller = createMachine({
    initial: 'polling',
    states: { polling: { invoke: { src: poll, onDone: 'waiting' } }, waiting: { after: { 1000: 'polling' } } },
  });

  async function start(node: string): Promise<void> {
    const incarnation = await world.start(node, { wire: { peers: (peer) => world.network.addressOf(peer) } });
    const { system, process } = incarnation;
    running.set(node, incarnation);
    const cluster = await coordinate({
      system,
      clock: process.clock,
      raft,
      peers: nodes.filter((peer) => peer !== node),
    });
    // The call waits for a majority, and fails if this process stops first.
    cluster.singleton('poller', poller).catch(ignoreCoded);
  }

  function checkPolls(ms: number): Promise<void> {
    const since = world.time.now();
    return world.within(ms, 'the singleton returns', () => polledAt <= since && `its last poll was at ${polledAt} ms`);
  }

  for (const node of nodes) await start(node);
  await checkPolls(30_000);
  world.count('outage of a dependency');
  isUp = false;
  if (hasFaults) {
    const node = random.pick(nodes);
    await world.sleep(random.between(0, 60_000));
    await world.stop(running.get(node) as Incarnation, random.pick(STOPS), 5_000);
    world.network.move(node);
    await start(node);
  }
  await world.sleep(random.pick([10_000, 150_000, 300_000]));
  isUp = true;
  await checkPolls(RETURN_MS);
  for (const incarnation of running.values()) world.kill(incarnation);
}
