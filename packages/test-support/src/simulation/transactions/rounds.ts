import type { RandomStream } from '@synod/protocol/internal';
import type { SimulatedWorld } from '../world.ts';
import type { Callers } from './callers.ts';
import { type Fleet, GATEWAY } from './fleet.ts';
import type { TransactionNemesis } from './nemesis.ts';
import type { Round } from './plan.ts';

export interface Stage {
  readonly world: SimulatedWorld;
  readonly fleet: Fleet;
  readonly callers: Callers;
  readonly nemesis: TransactionNemesis;
  readonly random: RandomStream;
}

/** The time within which the host finishes all that it can finish, in milliseconds. */
export const RECOVERY_MS = 180_000;

/** Calls `strike` while transactions are in every phase. Resolves with its result when their callers have finished. */
async function amidTraffic<T>({ world, fleet, callers }: Stage, nodes: readonly string[], strike: () => T): Promise<T> {
  const transactionMs = 80 + 3 * fleet.plan.links.roundTripMs + 8 * fleet.plan.syncMs;
  const begun = world.sleep(transactionMs);
  const struck = begun.then(strike);
  await callers.during(begun, transactionMs / 10, nodes);
  return struck;
}

/** One node is away for longer than a short `keyTtlMs`. */
async function longOutage(stage: Stage): Promise<void> {
  const { world, fleet, callers, nemesis, random } = stage;
  const [fault, forMs] = [random.pick(['restart of one node', 'partition', 'hung disk'] as const), 70_000];
  const repair = await amidTraffic(stage, fleet.nodes, () => nemesis.inject(fault, random.pick(fleet.nodes), forMs));
  await callers.during(world.sleep(forMs).then(repair), 15_000);
}

async function lostCoordinator(stage: Stage): Promise<void> {
  const { world, fleet } = stage;
  const start = await amidTraffic(stage, [GATEWAY], () => fleet.hold(GATEWAY, 'power failure'));
  await world.sleep(1_000);
  if (fleet.instances.get(GATEWAY)?.protocol === 'three-phase')
    await world.within(RECOVERY_MS, 'three-phase commit decides without its coordinator', () => heldLock(fleet));
  else await world.within(RECOVERY_MS, 'two-phase commit reports that it is blocked', () => unreportedLock(fleet));
  await start();
}

/** The coordinator returns with an empty disk, and an operator resolves the transactions that stay blocked. */
async function lostDisk(stage: Stage): Promise<void> {
  const { world, fleet, random } = stage;
  const lonely = random.pick(fleet.plan.nodes);
  const cutFrom = (others: readonly string[]) =>
    world.network.cut(
      (from, to) => (from === lonely && others.includes(to)) || (to === lonely && others.includes(from)),
    );
  // One node misses the last decisions, and can then ask only the empty coordinator.
  await amidTraffic(stage, [GATEWAY], async () => {
    const [joinPeers, joinGateway] = [cutFrom(fleet.plan.nodes), cutFrom([GATEWAY])];
    await world.sleep(random.between(0, 500));
    const start = fleet.hold(GATEWAY, 'power failure');
    world.erase(GATEWAY);
    await start();
    joinGateway();
    await world.sleep(30_000).then(joinPeers);
  });
  await world.sleep(60_000);
  for (const host of fleet.plan.nodes.flatMap((node) => fleet.host(node) ?? []))
    for (;;) {
      const id = host.inDoubt().find(({ blocked, protocol }) => blocked && protocol === 'two-phase')?.id;
      if (!id) break;
      world.count('decision of an operator');
      await host.resolve(id, fleet.oracle.transactions.get(id)?.outcome?.decision ?? 'abort');
    }
}

/**
 * A dead process's `prepare` may take its lock after the abort, and even after the record has expired. The host can
 * only report such a lock, so an operator aborts it. No other orphan is allowed.
 */
export async function abortOrphans(fleet: Fleet): Promise<void> {
  const { world, oracle } = fleet;
  for (const host of fleet.plan.nodes.flatMap((node) => fleet.host(node) ?? []))
    for (;;) {
      const id = host.inDoubt().find(({ state }) => state === 'orphaned')?.id;
      if (!id) break;
      const isExcused = oracle.transactions.get(id)?.hasLateLock && oracle.keys.mayHaveExpired(id);
      world.check('only a late lock of an expired transaction is an orphan', !isExcused && `${id} is one`);
      await host.resolve(id, 'abort');
    }
}

export function heldLock({ oracle }: Fleet): string | undefined {
  const [holder] = oracle.holders;
  return holder && `${holder.id} holds ${[...holder.locked]}`;
}

function unreportedLock(fleet: Fleet): string | undefined {
  for (const { id, locked } of fleet.oracle.holders)
    for (const address of locked) {
      const listed = fleet.host(address.split('@')[1] as string)?.inDoubt() ?? [];
      if (!listed.some((each) => each.id === id && each.blocked && each.waitingFor.includes(GATEWAY)))
        return `${id} holds ${address}, whose node lists ${JSON.stringify(listed)}`;
    }
  if (fleet.oracle.holders.length > 0) fleet.world.count('blocked transaction');
  return undefined;
}

export const SCENARIOS: Record<Round, (stage: Stage) => Promise<void>> = {
  storm: ({ callers, nemesis }) => callers.during(nemesis.storm(), 500),
  'long outage': longOutage,
  'lost coordinator': lostCoordinator,
  'lost disk': lostDisk,
};
