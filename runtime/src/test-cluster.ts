import { type Envelope, nodeOf, SynodError } from '@synod/protocol';
import { checkNodeOptions, isPartitioned } from '@synod/protocol/internal/host';
import { nextTurn } from '#platform';
import type { ClusterOptions } from './cluster/options.ts';
import { createSystem } from './create-system.ts';
import { createMemoryStorage, type MemoryStorage } from './storage/memory.ts';
import type { ClusterSystem, System, SystemOptions } from './system.ts';
import { createMemoryNetwork } from './transport/memory.ts';
import { createVirtualClock, type VirtualClock } from './virtual-clock.ts';

/** The options of `createTestCluster`. Those that it shares with `createSystem` apply to each node. */
export interface TestClusterOptions<TNode extends string = string, TSystem extends System = System>
  extends Pick<SystemOptions, 'log' | 'rules' | 'snapshots' | 'handOverMs'>,
    Partial<ClusterOptions> {
  /** The names of the nodes. */
  readonly nodes: readonly TNode[];
  /**
   * Runs at each start of a node, as the app's own start does: spawn its actors here. While it is pending, the virtual
   * time passes, so it may wait for the other nodes.
   */
  readonly setup?: (system: TSystem) => unknown;
  /** Seed for the random numbers of all nodes. Default 1. */
  readonly seed?: number;
}

/** Nodes in one process, with one virtual clock, a network in memory, and a storage for each that outlives it. */
export interface TestCluster<TNode extends string = string, TSystem extends System = System> {
  /** The latest system of each node. */
  readonly nodes: Readonly<Record<TNode, TSystem>>;
  readonly clock: VirtualClock;
  /** Crashes a node. Its storage loses the writes that are not durable yet. */
  kill(node: TNode): Promise<void>;
  /** Starts a node again with its storage, and runs `setup`. A node that still runs is killed first. */
  restart(node: TNode): Promise<TSystem>;
  /** Cuts the network between the groups. The nodes that no group names form one more group. */
  partition(...groups: readonly (readonly TNode[])[]): void;
  /** Ends the partition. */
  heal(): void;
  /**
   * Advances the clock until a promise settles, such as that of an `ask` or of one node's `shutdown`.
   * @throws SynodError `TEST_TIMEOUT` after ten minutes of virtual time.
   */
  wait<T>(promise: PromiseLike<T> | T): Promise<T>;
  /** Ends all nodes at once. */
  stop(): Promise<void>;
}

const OPTIONS = 'nodes setup seed log rules snapshots handOverMs membership cluster metadata splitBrain';

const STEP_MS = 10;
const MAX_WAIT_MS = 600_000;

/**
 * Starts several nodes for a test. With `membership`, it resolves when each node knows all others.
 * @throws SynodError `OPTION_INVALID`, `TEST_TIMEOUT`, or what `createSystem` or `setup` throws.
 */
export function createTestCluster<const TNode extends string>(
  options: TestClusterOptions<TNode, ClusterSystem> & Pick<ClusterOptions, 'membership'>,
): Promise<TestCluster<TNode, ClusterSystem>>;
export function createTestCluster<const TNode extends string>(
  options: TestClusterOptions<TNode>,
): Promise<TestCluster<TNode>>;
export async function createTestCluster(options: TestClusterOptions<string, never>): Promise<TestCluster> {
  checkNodeOptions('createTestCluster', options, OPTIONS);
  const { nodes: names, setup, seed = 1, ...shared } = options;
  if (!Array.isArray(names) || names.length === 0 || new Set(names).size < names.length)
    throw new SynodError('OPTION_INVALID', `createTestCluster needs different names as nodes, such as ['a', 'b'].`);
  const clock = createVirtualClock();
  const nodes: Record<string, System> = {};
  const storages = new Map(names.map((node) => [node, createMemoryStorage()]));
  let groups: readonly (readonly string[])[] = [];
  const network = createMemoryNetwork({
    route: ({ from, to }: Envelope, deliver, drop) =>
      isPartitioned(groups, nodeOf(from), nodeOf(to)) ? drop(PARTITIONED) : deliver(),
  });
  const storageOf = (node: string): MemoryStorage => storages.get(node) ?? refuseNode(node, names);
  const wait = <T>(promise: PromiseLike<T> | T) => advanceUntil(clock, promise);

  async function start(node: string): Promise<System> {
    const own = { node, clock, seed, storage: storageOf(node), transport: network.transport() };
    const system = await createSystem({ ...shared, ...own });
    nodes[node] = system;
    await setup?.(system as never);
    return system;
  }

  async function kill(node: string): Promise<void> {
    const storage = storageOf(node);
    const killed = nodes[node]?.kill();
    storage.crash();
    await killed;
  }

  const stop = async () => void (await Promise.all(names.map(kill)));
  const hasFormed = () =>
    Object.values(nodes).every(({ cluster }) => !cluster || cluster.members.length >= names.length);
  try {
    await wait(Promise.all(names.map(start)));
    await advanceWhile(clock, () => !hasFormed(), 'The nodes have not all become members');
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    nodes,
    clock,
    kill,
    restart: (node) => wait(kill(node).then(() => start(node))),
    partition(...given) {
      const named = given.flat();
      named.forEach(storageOf);
      groups = [...given, names.filter((node) => !named.includes(node))];
    },
    heal() {
      groups = [];
    },
    wait,
    stop,
  };
}

const PARTITIONED = 'PARTITIONED: A partition was made between the two nodes; heal it.';

function refuseNode(node: string, names: readonly string[]): never {
  throw new SynodError('OPTION_INVALID', `The test cluster has no node "${node}"; use one of ${names.join(', ')}.`);
}

async function advanceUntil<T>(clock: VirtualClock, promise: PromiseLike<T> | T): Promise<T> {
  let isPending = true;
  const settle = () => {
    isPending = false;
  };
  const result = Promise.resolve(promise);
  result.then(settle, settle);
  await advanceWhile(clock, () => isPending, 'The promise has not settled');
  return result;
}

async function advanceWhile(clock: VirtualClock, isWaiting: () => boolean, failure: string): Promise<void> {
  await clock.advance(0);
  for (let passedMs = 0; isWaiting(); passedMs += STEP_MS) {
    if (passedMs >= MAX_WAIT_MS)
      throw new SynodError('TEST_TIMEOUT', `${failure} within ten minutes of virtual time; check what it waits for.`);
    // The promise may also wait for real work, such as an import.
    await new Promise((resolve) => nextTurn(() => resolve(undefined)));
    await clock.advance(isWaiting() ? STEP_MS : 0);
  }
}
