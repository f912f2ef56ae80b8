import type { InspectorServer, TourStage } from '@synod/inspector';
import type { PartitionGroups } from '@synod/inspector/internal';
import { publishTrace } from '@synod/inspector/publisher';
import { protocol as raft } from '@synod/machines/raft';
import {
  createFaultyTransport,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  systemClock,
  type VirtualClock,
} from '@synod/runtime';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
/** Slow enough to be watched. In milliseconds. */
const LATENCY_MS = 40;
const TIMING = { electionTimeoutMs: [700, 1_400], heartbeatIntervalMs: 200 } as const;
/** How often the servers' clock advances, and by how much at most. In milliseconds. */
const TICK_MS = 10;
const LONGEST_TICK_MS = 100;

/**
 * Advances a clock with real time, until the returned function is called. Stalls of the process are skipped, so that
 * CPU load, such as another tour's model checker, does not depose the leader.
 */
function keepTicking(clock: VirtualClock): () => void {
  let before = systemClock.now();
  const timer = setInterval(() => {
    const now = systemClock.now();
    void clock.advance(Math.min(now - before, LONGEST_TICK_MS));
    before = now;
  }, TICK_MS);
  return () => clearInterval(timer);
}

interface Running {
  part(groups: PartitionGroups): void;
  kill(): Promise<void>;
}

/** Five Raft servers in this process, on real time, that a page may kill, restart and split. */
export function raftStage(): TourStage {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ schedule: (deliver) => void clock.setTimer(deliver, LATENCY_MS) });
  const disks = new Map(NODES.map((node) => [node, createMemoryStorage()]));
  const running = new Map<string, Promise<Running>>();
  let inspector: InspectorServer | undefined;
  let groups: PartitionGroups = [];
  let stopTicking = (): void => {};

  const run = async (node: string, { publishUrl: url, publisherToken: token }: InspectorServer): Promise<Running> => {
    const transport = createFaultyTransport(network.transport(), { seed: 1 });
    transport.setFaults({ groups, links: [] });
    const storage = disks.get(node);
    const system = await createSystem({
      node,
      transport,
      clock,
      traceClock: systemClock,
      log: false,
      ...(storage && { storage }),
    });
    const publisher = publishTrace({ url, token, node, trace$: system.trace$ });
    const peers = NODES.filter((other) => other !== node).map((other) => `raft@${other}` as const);
    await system.spawn('raft', raft, { input: { peers, ...TIMING } });
    return {
      part: (parts) => transport.setFaults({ groups: parts, links: [] }),
      async kill() {
        await system.kill();
        storage?.crash();
        await publisher.stop();
      },
    };
  };
  const restart = async (node: string): Promise<void> => {
    if (inspector && !running.has(node)) running.set(node, run(node, inspector));
    await running.get(node);
  };
  const kill = async (node: string): Promise<void> => {
    const server = running.get(node);
    running.delete(node);
    await (await server)?.kill();
  };
  const partition = async (asked: PartitionGroups): Promise<void> => {
    const rest = NODES.filter((node) => !asked.flat().includes(node));
    groups = asked.length > 0 && rest.length > 0 ? [...asked, rest] : asked;
    inspector?.showFaults({ groups });
    for (const server of running.values()) (await server).part(groups);
  };

  return {
    controls: { kill, restart, partition, heal: () => partition([]) },
    async start(started) {
      inspector = started;
      stopTicking = keepTicking(clock);
      await Promise.all(NODES.map(restart));
    },
    async stop() {
      inspector = undefined;
      await Promise.allSettled(NODES.map(kill));
      stopTicking();
    },
  };
}
