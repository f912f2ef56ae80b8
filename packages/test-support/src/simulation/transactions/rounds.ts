import type { RandomStream } from '@synod/protocol/internal/values';
import type { SimulatedWorld } from '../world.ts';
import type { Callers } from './callers.ts';
import { type Fleet, GATEWAY, type Instance } from './fleet.ts';
import type { TransactionNemesis } from './nemesis.ts';
import type { Request, Transaction } from './oracle.ts';
import type { Round } from './plan.ts';
import { nodeOf } from './resources.ts';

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
  const { isShared, preparation, links, syncMs } = fleet.plan;
  const parallelMs = isShared ? 100 : 80 + 3 * links.roundTripMs + 8 * syncMs;
  const transactionMs = preparation === 'ordered' ? 1.5 * parallelMs : parallelMs;
  const begun = world.sleep(transactionMs);
  const struck = begun.then(strike);
  await callers.during(begun, transactionMs / 10, nodes);
  return struck;
}

/** One node is away for longer than a short `keyTtlMs`. */
async function longOutage(stage: Stage): Promise<void> {
  const { world, fleet, callers, nemesis, random } = stage;
  const fault = random.pick(['restart of one node', 'partition', 'hung disk'] as const);
  const forMs = 70_000;
  const repair = await amidTraffic(stage, fleet.nodes, () => nemesis.inject(fault, random.pick(fleet.nodes), forMs));
  await callers.during(world.sleep(forMs).then(repair), 15_000);
}

/** Clients lock the same rows, and name them in any order. They are few enough that no wait reaches the timeout. */
async function contention({ world, fleet, callers, random }: Stage): Promise<void> {
  const { links, syncMs, prepareTimeoutMs, preparation } = fleet.plan;
  const addresses = random.shuffle(callers.addresses).slice(0, random.pick([2, 3]));
  const turnMs = (addresses.length + 2) * (40 + links.roundTripMs + 3 * syncMs);
  const client = async () => {
    for (let left = 3; left > 0; left--) {
      const order = { addresses: random.shuffle(addresses), isHot: true };
      const answer = await callers.run(random.pick(fleet.nodes), order);
      if (preparation === 'ordered')
        world.check('ordered transactions commit on hot rows', answer !== 'commit' && `a client gets ${answer}`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(6, Math.ceil(prepareTimeoutMs / turnMs)) }, client));
}

/** A node shuts down after its vote in a transaction whose other resources take most of their time. */
async function shutdown(stage: Stage): Promise<void> {
  const { world, fleet, callers, random } = stage;
  const { oracle, plan, nodes } = fleet;
  const node = random.pick(nodes);
  const instance = fleet.instances.get(node) as Instance;
  const addresses = callers.addresses.filter((address) => address !== `stock@${node}`);
  const workMs = 0.7 * plan.prepareTimeoutMs;
  const slow = callers.run(random.pick(nodes), { addresses, workMs });
  await world.sleep(plan.preparation === 'ordered' ? (nodes.indexOf(node) + 1.3) * workMs : workMs / 2);
  const ended = new Promise<Transaction[]>((resolve) => instance.onEnd.add(() => resolve(oracle.lockedBy(instance))));
  const start = await amidTraffic(stage, nodes, () => fleet.hold(node, 'graceful stop'));
  const [left] = await ended;
  world.check('a shutdown leaves nothing prepared', left && `${node} leaves ${left.id}`);
  await world.within(RECOVERY_MS, 'no lock waits for a node that has shut down', () => heldLock(fleet));
  await Promise.all([slow, start()]);
}

/** A node is cut off while it shuts down. The oracle compares its log with the locks that it leaves. */
async function hinderedShutdown(stage: Stage): Promise<void> {
  const { fleet, nemesis, random } = stage;
  const node = random.pick(fleet.plan.nodes);
  const fault = fleet.plan.isShared ? random.pick(['cut from store', 'cut from resource'] as const) : 'partition';
  await amidTraffic(stage, fleet.nodes, () => {
    const repair = nemesis.inject(fault, node, 0);
    return fleet.hold(node, 'graceful stop')().then(repair);
  });
}

/** Whether a transaction must decide without its coordinator. */
const outlivesCoordinator = ({ protocol, node, addresses }: Request): boolean =>
  protocol === 'three-phase' && new Set([node, ...addresses.map(nodeOf)]).size >= 3;

/** A node stays down until the others have finished all that they must. */
async function lose(stage: Stage, lost: string, coordinators: readonly string[]): Promise<void> {
  const { world, fleet } = stage;
  const start = await amidTraffic(stage, coordinators, () => {
    for (const { request, outcome } of fleet.oracle.holders) {
      if (outcome || request?.protocol !== 'three-phase') continue;
      if (request.node === lost && outlivesCoordinator(request))
        world.count('three-phase commit loses its coordinator');
      if (request.node !== lost && request.addresses.map(nodeOf).includes(lost))
        world.count('three-phase commit loses a participant');
    }
    return fleet.hold(lost, 'power failure');
  });
  await world.sleep(1_000);
  if (fleet.plan.isShared) await world.within(RECOVERY_MS, 'no lock waits for a lost instance', () => heldLock(fleet));
  else await world.within(RECOVERY_MS, 'a lost node blocks only what it must', () => needlessWait(fleet, lost));
  await start();
}

/** An instance lives, but cannot finish its transactions. The others must do so before it recovers. */
async function stalledInstance(stage: Stage): Promise<void> {
  const { world, fleet, nemesis, random } = stage;
  for (const fault of ['pause', 'cut from store', 'cut from resource'] as const) {
    const node = random.pick(fleet.nodes);
    const forMs = 8 * fleet.plan.prepareTimeoutMs;
    await amidTraffic(stage, [node], async () => {
      const repair = nemesis.inject(fault, node, forMs);
      await world.sleep(forMs / 2);
      const freed = world.within(forMs / 2 - 500, 'no lock waits for a stalled instance', () => heldLock(fleet));
      await Promise.all([freed, world.sleep(forMs / 2).then(repair)]);
    });
  }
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
    const joinPeers = cutFrom(fleet.plan.nodes);
    const joinGateway = cutFrom([GATEWAY]);
    await world.sleep(random.between(0, 500));
    const start = fleet.hold(GATEWAY, 'power failure');
    world.erase(GATEWAY);
    await start();
    joinGateway();
    await world.sleep(30_000).then(joinPeers);
  });
  await world.sleep(60_000);
  const mayBlock = (id: string) => !outlivesCoordinator(fleet.oracle.transactions.get(id)?.request as Request);
  for (const host of fleet.plan.nodes.flatMap((node) => fleet.host(node) ?? []))
    for (;;) {
      const id = host.inDoubt().find((each) => each.blocked && mayBlock(each.id))?.id;
      if (!id) break;
      world.count('decision of an operator');
      await host.resolve(id, fleet.oracle.transactions.get(id)?.outcome?.decision ?? 'abort');
    }
}

/**
 * A dead process's `prepare` may take its lock after the abort, and even after the record has expired. The host can
 * only report such a lock, so an operator aborts it. No other orphan is allowed. A shared store needs no operator.
 */
export async function abortOrphans(fleet: Fleet): Promise<void> {
  const { world, oracle } = fleet;
  if (fleet.plan.isShared) return;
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
  return holder && `${holder.id} holds ${[...holder.locked.keys()]}`;
}

/** A living node may wait only for a lost coordinator that the transaction needs, and must list that wait. */
function needlessWait(fleet: Fleet, lost: string): string | undefined {
  let isAnyBlocked = false;
  for (const node of fleet.nodes.filter((each) => each !== lost)) {
    const listed = fleet.host(node)?.inDoubt() ?? [];
    const locks = fleet.oracle.holders.filter(({ locked }) => [...locked.keys()].map(nodeOf).includes(node));
    for (const { id } of [...locks, ...listed.filter(({ decision }) => !decision)]) {
      const request = fleet.oracle.transactions.get(id)?.request;
      const isReported = listed.some((each) => each.id === id && each.blocked && each.waitingFor.includes(lost));
      if (request?.node !== lost || outlivesCoordinator(request) || !isReported)
        return `${id} is open on ${node}, which lists ${JSON.stringify(listed)}`;
      isAnyBlocked = true;
    }
  }
  if (isAnyBlocked) fleet.world.count('blocked transaction');
  return undefined;
}

export const SCENARIOS: Record<Round, (stage: Stage) => Promise<void>> = {
  storm: ({ callers, nemesis }) => callers.during(nemesis.storm(), 500),
  'long outage': longOutage,
  contention,
  shutdown,
  'hindered shutdown': hinderedShutdown,
  'stalled instance': stalledInstance,
  'lost node': (stage) => lose(stage, stage.random.pick(stage.fleet.plan.nodes), stage.fleet.nodes),
  'lost coordinator': (stage) => lose(stage, GATEWAY, [GATEWAY]),
  'lost disk': lostDisk,
};
