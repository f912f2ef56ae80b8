import { address, type TraceRecord } from '@synod/protocol';
import type { MemberStatus, MembershipEvent } from '@synod/protocol/internal/host';
import { onTestFinished } from 'vitest';
import {
  type ClusterEvent,
  type ClusterSystem,
  type ClusterSystemOptions,
  createMemoryNetwork,
  createSystem,
  createVirtualClock,
} from '../../src/index.ts';
import { claim, standIn } from './stand-in.ts';

/** Registers a cleanup to run after the test. Cleanups run in reverse order. */
export const afterTest = (cleanUp: () => unknown): void => onTestFinished(async () => void (await cleanUp()));

/** A member with its recorded trace and events. */
export interface Node {
  readonly name: string;
  readonly system: ClusterSystem;
  readonly trace: readonly TraceRecord[];
  readonly events: readonly ClusterEvent[];
  /** Returns the cluster events so far as text, such as `died n3`. */
  told(): readonly string[];
  notes(code: string): readonly TraceRecord[];
}

/** A member whose trace and events are kept; it is killed after the test. */
export async function startNode(options: ClusterSystemOptions, isTraced = true): Promise<Node> {
  const system = await createSystem({ log: false, ...options });
  afterTest(() => system.kill());
  const trace: TraceRecord[] = [];
  const events: ClusterEvent[] = [];
  if (isTraced) system.trace$.subscribe((record) => trace.push(record));
  system.cluster.events$.subscribe((event) => events.push(event));
  return {
    name: options.node,
    system,
    trace,
    events,
    told: () => events.map((event) => ('member' in event ? `${event.type} ${event.member.node}` : event.type)),
    notes: (code) => trace.filter((record) => record.type === 'note' && record.code === code),
  };
}

/** Starts members with a fake membership, on the memory network and in virtual time. */
export async function staged(names: readonly string[], options: Partial<ClusterSystemOptions> = {}) {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ serialise: true });
  const nodes = new Map<string, Node>();
  const start = async (name: string, more: Partial<ClusterSystemOptions> = {}): Promise<Node> => {
    const own = { node: name, clock, seed: 1, transport: network.transport(), membership: standIn() };
    const started = await startNode({ ...own, ...options, ...more });
    nodes.set(name, started);
    return started;
  };
  for (const name of names) await start(name);
  const node = (name: string): Node => {
    const found = nodes.get(name);
    if (!found) throw new Error(`no ${name}`);
    return found;
  };
  /** Makes the membership actor of `at` emit an event. */
  const say = async (at: string, event: MembershipEvent) => {
    node(at).system.send(address('member', at), { type: 'test.say', event } as { type: string });
    await clock.advance(0);
  };
  /** Builds a `memberChanged` event with the node's own metadata. */
  const claimOf = (name: string, status: MemberStatus): MembershipEvent => {
    const self = node(name).system.cluster.members.find((member) => member.node === name);
    return claim(name, status, self?.metadata);
  };
  /** Makes the nodes in `by` see the node `about` with this status. */
  const hold = async (by: Iterable<string>, about: string, status: MemberStatus) => {
    const event = claimOf(about, status);
    for (const at of by) if (at !== about) await say(at, event);
  };
  /** Introduces all running nodes to each other. */
  const meet = async () => {
    for (const name of nodes.keys()) await hold(nodes.keys(), name, 'alive');
    for (const name of nodes.keys()) await say(name, { type: 'memberJoined', through: null });
    // Spread the metadata that changed when they joined.
    for (const name of nodes.keys()) await hold(nodes.keys(), name, 'alive');
    await clock.advance(1);
  };
  return { clock, network, start, node, say, hold, meet };
}

/** Like `staged`, with all nodes joined. */
export async function together(names: readonly string[], options: Partial<ClusterSystemOptions> = {}) {
  const stage = await staged(names, options);
  await stage.meet();
  return stage;
}
