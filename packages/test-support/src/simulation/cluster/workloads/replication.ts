import { type Replicated, replicate, type StateMachine } from '@synod/replicated';
import type { Incarnation } from '../../world.ts';
import { SERVICE_MS, TRANSFER_FACTOR } from '../bounds.ts';
import { type Deployment, ignoreCoded, type Workload } from '../deployment.ts';

interface State {
  /** The number of applied commands. */
  readonly count: number;
  readonly values: Readonly<Record<string, string>>;
}

/** Sets a key. An empty text frees its space. */
interface Command {
  readonly id: string;
  readonly key: string;
  readonly text: string;
}

type Handle = Replicated<State, Command, number>;

const KEYS = 60;

/** The largest write that a simulated full disk accepts. */
const FULL_DISK_WRITE_BYTES = 16_384;

/** Apps write and read a replicated map. During an outage they import enough data to compact the log. */
export function replication(deployment: Deployment): Workload {
  const { world, plan, ledger, running } = deployment;
  const random = world.random('replication');
  const handles = new WeakMap<Incarnation, Handle>();
  /** The ids of all commands, in the order in which the first replica applied them. */
  const order: string[] = [];
  let acknowledged = 0;

  const stateMachine: StateMachine<State, Command, number> = {
    initial: { count: 0, values: {} },
    isRemoval: ({ text }) => text === '',
    apply: ({ count, values }, { key, text }) => [{ count: count + 1, values: { ...values, [key]: text } }, count],
  };

  /**
   * Records that a replica has applied a command, or answered it.
   * `apply` cannot tell, because a leader also calls it before the commit.
   */
  function applied(id: string, position: number): void {
    if (order[position] === undefined) ledger.delivered(id);
    order[position] ??= id;
    world.check('replicas agree', order[position] !== id && `command ${position} is both ${order[position]} and ${id}`);
  }

  function write(incarnation: Incarnation, bytes: number): Promise<void> | undefined {
    const id = ledger.open();
    const command = { id, key: `key${random.integer(1, KEYS)}`, text: 'x'.repeat(bytes) };
    const timeoutMs = 5_000 + 2 * TRANSFER_FACTOR * deployment.transferMs(bytes);
    const answered = (position: number) => {
      applied(id, position);
      acknowledged = Math.max(acknowledged, position + 1);
    };
    const failed = (error: unknown) => {
      if (!incarnation.process.isDead) ledger.failed(id, error, false);
      throw error;
    };
    return handles.get(incarnation)?.execute(command, { timeoutMs }).then(answered, failed);
  }

  function read(incarnation: Incarnation): Promise<void> | undefined {
    const least = acknowledged;
    const check = ({ count }: State) =>
      world.check('reads are current', count < least && `${incarnation.node} reads ${count} of ${least} commands`);
    return handles.get(incarnation)?.read(check);
  }

  function statusOf(node: string) {
    const incarnation = running.get(node);
    return incarnation && handles.get(incarnation)?.status();
  }

  /** The most bytes that a replica can lack: the commands since it last applied one, and a snapshot. */
  function backlogBytes(nodes: readonly string[]): number {
    const statuses = nodes.map(statusOf);
    const first = Math.min(...statuses.map((status) => status?.lastApplied ?? 0));
    const last = Math.max(order.length, ...statuses.map((status) => status?.lastLogIndex ?? 0));
    return (last - first + Math.min(KEYS, order.length)) * plan.valueBytes;
  }

  function leaderProblem(nodes: readonly string[]): string | undefined {
    const leaders = nodes.map((node) => statusOf(node)?.leader);
    const isAgreed = new Set(leaders).size === 1 && nodes.includes(leaders[0] ?? '');
    return isAgreed ? undefined : nodes.map((node) => JSON.stringify(statusOf(node))).join('\n');
  }

  return {
    async start(incarnation) {
      const { node, system, process } = incarnation;
      if (!plan.replicas.includes(node)) return;
      const peers = plan.replicas.filter((peer) => peer !== node);
      const handle = await replicate({ system, clock: process.clock, peers, stateMachine, raft: plan.raft });
      handle.applied$.subscribe(({ command, answer }) => applied(command.id, answer));
      handles.set(incarnation, handle);
      // Together, the writers use at most a tenth of the slowest link.
      const pauseMs = Math.max(500, 5 * plan.replicas.length * deployment.transferMs(plan.valueBytes));
      const request = () => (random.chance(0.5) ? write(incarnation, plan.valueBytes) : read(incarnation));
      deployment.repeat(incarnation, pauseMs, () => request()?.catch(ignoreCoded));
    },
    async check(nodes) {
      const ms = SERVICE_MS + TRANSFER_FACTOR * deployment.transferMs(backlogBytes(nodes), nodes);
      const onEach = (property: string, attempt: typeof read) =>
        nodes.map((node) => deployment.succeeds(ms, property, [node], attempt));
      const hasFullDisk = nodes.some((node) => world.disk(node).isFull);
      // A removal waits behind a value that the leader has accepted, and that the full disk cannot store.
      if (hasFullDisk && plan.valueBytes > FULL_DISK_WRITE_BYTES) return;
      if (hasFullDisk)
        return deployment.succeeds(ms, 'a removal succeeds beside a full disk', nodes, (each) => write(each, 0));
      await Promise.all([
        world.within(ms, 'there is a leader', () => leaderProblem(nodes)),
        ...onEach('a command succeeds', (each) => write(each, 1)),
        ...onEach('each replica catches up', read),
      ]);
      if (deployment.phase !== 'outage') return;
      const importer = running.get(random.pick(nodes)) as Incarnation;
      const end = world.time.now() + 20_000;
      for (let left = random.pick([0, 10, 3 * KEYS]); left > 0 && world.time.now() < end; left--)
        await write(importer, plan.valueBytes)?.catch(ignoreCoded);
    },
  };
}
