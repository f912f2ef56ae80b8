import { nodeOf } from '@synod/protocol';
import type { StoreFault } from '../../instances.ts';
import type { Balancer } from './balancer.ts';
import { type Limit, NODES, type Servers, SMALL_LIMITS } from './servers.ts';
import type { World } from './world.ts';

/** Begins a fault, and may return the function that ends it. Both may let time run. */
type Fault = () => Promise<End | undefined> | End | undefined;
export type End = (() => unknown) & { readonly isLong?: boolean };

/** A silent fault must last longer than a live view may lag. */
const long = (end: End): End => Object.assign(end, { isLong: true });

/** Returns all faults. Several may last at the same time. */
export function faultsOf(world: World, servers: Servers, balancer: Balancer, pages: readonly object[]): Fault[] {
  const isolated = new Set<string>();
  const restarting = new Set<string>();
  const storeFaults = new Map<string, StoreFault>();
  world.deliveries = ({ from, to }) => {
    if (!from || isolated.has(nodeOf(from)) === isolated.has(nodeOf(to))) return [1];
    world.cover('partition');
    return [];
  };
  world.storeFault = (node) => {
    if (storeFaults.has(node)) world.cover('store outage');
    return storeFaults.get(node);
  };

  function breakConnections(isHit: (connection: { node: string; page: object }) => boolean, how: string): undefined {
    for (const connection of [...balancer.connections].filter(isHit)) {
      if (how === 'cut') connection.cut();
      else connection.isStalled = true;
      world.cover(`${how} connection`);
    }
  }

  async function kill(node: string): Promise<void> {
    servers.running.delete(node);
    breakConnections((each) => each.node === node, world.pick(['cut', 'stalled']));
    await world.kill(node);
    world.cover('kill');
  }

  /** An instance cannot start without its store. */
  async function start(node: string, limit?: Limit): Promise<void> {
    storeFaults.delete(node);
    await servers.start(node, limit);
  }

  /** An instance with a small limit takes the place of a killed one. Without a limit, the place stays empty. */
  const replace = (limit?: Limit) => async () => {
    const node = world.pick(NODES.filter((each) => !restarting.has(each)));
    if (restarting.size === NODES.length - 1) return undefined;
    restarting.add(node);
    await kill(node);
    if (limit) {
      await start(node, limit);
      // Pages meet the limit only with new streams.
      breakConnections(() => true, 'cut');
    }
    return async () => {
      if (limit) await kill(node);
      await start(node);
      restarting.delete(node);
      world.cover('restart');
    };
  };

  const someNodes = () => world.pick([NODES, [world.pick(NODES)]]);

  const during = <T>(faults: Map<string, T>, fault: T, nodes = someNodes()): End => {
    for (const node of nodes) faults.set(node, fault);
    return () => nodes.map((node) => faults.delete(node));
  };

  function partition(): End {
    const node = world.pick(NODES);
    isolated.add(node);
    return long(() => isolated.delete(node));
  }

  /** The browser keeps finding networks that carry nothing. Each time, its clients begin a new request. */
  function roam(): End {
    const page = world.pick(pages);
    balancer.silentPages.add(page);
    breakConnections((each) => each.page === page, 'stalled');
    const announce = async () => {
      for (; balancer.silentPages.has(page); await world.sleep(15_000)) world.window.dispatchEvent(new Event('online'));
    };
    void announce();
    world.cover('silent network');
    return long(() => balancer.silentPages.delete(page));
  }

  function loseAnswers(): End {
    balancer.lossRate = 0.3;
    return () => (balancer.lossRate = 0);
  }

  return [
    ...['cut', 'stalled'].map((how) => () => breakConnections(() => world.random() < 0.6, how)),
    ...(['throws', 'hangs'] as const).map((how) => () => during(servers.callerFaults, how)),
    ...[undefined, ...(Object.keys(SMALL_LIMITS) as Limit[])].map(replace),
    () => during(storeFaults, world.pick(['refused', 'lost', 'late', 'hangs'] as const)),
    partition,
    roam,
    loseAnswers,
  ];
}
