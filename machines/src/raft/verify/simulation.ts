import {
  type Address,
  address,
  inRole,
  type Member,
  type NodeView,
  type SimulationConfiguration,
  upTo,
} from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { keyValueObject, simulatedKvClients } from '../../_shared/replicated/index.ts';
import { knownIdentityIn, latestConfiguration } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import type { RaftSettings } from '../settings.ts';
import { serverProperties } from './properties.ts';

/** The progress required after the faults have healed. */
export const PROGRESS_GOAL =
  'clients are answered, and every server has applied what was committed when the faults ended';

/** Once faults have healed, whatever was committed by then is applied by all members, and clients are served. */
function isServing(now: readonly NodeView[], healed: readonly NodeView[], operations: number): boolean {
  const committed = Math.max(...inRole<RaftContext>(healed, 'server').map(({ context }) => context.commitIndex));
  const servers = inRole<RaftContext>(now, 'server');
  const [latest] = servers.toSorted((a, b) => b.context.lastApplied - a.context.lastApplied);
  const configuration = latest && latestConfiguration(latest.context);
  const members = servers.filter(({ actor }) => configuration && knownIdentityIn(configuration, actor) !== undefined);
  return operations > 0 && members.every(({ context }) => context.lastApplied > committed);
}

type Progress = NonNullable<SimulationConfiguration['progress']>;

/** The progress required while one server, possibly the leader, receives no messages. */
export const ONE_WAY_PARTITION_GOAL = 'clients are answered although one server hears no other';

export const progressAfterFaults = { about: PROGRESS_GOAL, withinMs: 10_000, holds: isServing };

const whileDeaf = (clients: number): Progress => ({
  about: ONE_WAY_PARTITION_GOAL,
  withinMs: 30_000,
  whileDeaf: true,
  // The threshold exceeds the number of replies that can already be in flight when the partition begins.
  holds: (_now, _healed, operations) => operations > 10 * clients,
});

interface Variant {
  readonly settings?: Partial<RaftSettings>;
  readonly progress?: (clients: number) => Progress;
  /** Servers that can be added, while others are removed. */
  readonly spare?: number;
  /** The maximum clock drift. */
  readonly maxDrift?: number;
  /** Whether the disks of a minority of the servers may be replaced. */
  readonly losesDisks?: boolean;
  /** The times at which the current leader is asked to transfer leadership. */
  readonly transfersAtMs?: readonly number[];
}

const cluster = (name: string, about: string, variant: Variant = {}): Simulation => {
  const {
    settings,
    progress = () => progressAfterFaults,
    spare = 0,
    losesDisks = false,
    transfersAtMs = [],
    maxDrift,
  } = variant;
  return {
    name,
    about,
    nodes: { default: 5, min: spare > 0 || losesDisks ? 3 : 1, max: 9 },
    clients: { default: 3, min: 1, max: 16 },
    configure: ({ nodes, clients }) => {
      const servers = upTo(nodes).map((node) => address('raft', `n${node}`));
      const founders = servers.slice(spare);
      const others = servers.slice(0, spare);
      const joining = { peers: [], join: true, ...settings };
      const founding = (self: Address) => ({ peers: founders.filter((peer) => peer !== self), ...settings });
      const input = (self: Address) => (founders.includes(self) ? founding(self) : joining);
      return {
        members: [
          ...servers.map((self) => ({ address: self, role: 'server', input: input(self), inputOnNewDisk: joining })),
          ...simulatedKvClients(servers, clients),
          ...(spare > 0 ? [administratorOf(founders, others)] : []),
        ],
        properties: serverProperties,
        object: keyValueObject,
        progress: progress(clients),
        replacedDisks: losesDisks ? Math.ceil(nodes / 2) - 1 : 0,
        requests: transfersAtMs.flatMap((atMs) =>
          servers.map((to) => ({ to, event: { type: 'leadership.transfer' }, atMs })),
        ),
        ...(maxDrift !== undefined && { maxDrift }),
      };
    },
  };
};

const administratorOf = (founders: readonly Address[], others: readonly Address[]): Member => ({
  address: 'administrator@a1',
  role: 'administrator',
  stable: true,
  input: { founders, others },
});

/** Raft under load: clients read and write a key-value store, and their history is checked for linearizability. */
export const raftSimulations: readonly Simulation[] = [
  cluster('store', 'A key-value store with clients that read, write and compare-and-swap two keys.'),
  cluster(
    'small-parts',
    'Like store, but with one entry in each AppendEntries and elections without asking first, so logs differ for longer.',
    { settings: { maxEntries: 1, preVote: false } },
  ),
  cluster(
    'snapshots',
    'Like store, but each few commands lead to a snapshot, so servers that were away are sent one.',
    { settings: { snapshotBytes: 2_000 } },
  ),
  cluster('deaf-leader', 'Like store. When all other faults have healed, the busiest server hears no other.', {
    progress: whileDeaf,
  }),
  cluster(
    'leases',
    'Like store, but leaders answer reads at once. Clocks are at most 10 % fast or slow, and do not jump.',
    {
      // 1.1 / 0.9 = 1.22. A leader that has lost its majority takes long to step down, so reads depend on the leases
      // alone.
      settings: { leases: { clockDriftBound: 1.25 }, electionTimeoutMs: [150, 1_500] },
      maxDrift: 0.1,
    },
  ),
  cluster('parallel-writes', 'Like store, but a leader sends entries while it writes them to its own disk.', {
    settings: { writesInParallel: true },
  }),
  cluster(
    'transfers',
    'Like store. In the first 20 seconds, the leader lets another server take over again and again.',
    {
      transfersAtMs: [2, 5, 8, 11, 14, 17, 20].map((seconds) => seconds * 1_000),
    },
  ),
  cluster('members', 'Like store. Servers are added and removed again and again, up to two at a time are no members.', {
    spare: 2,
    settings: { snapshotBytes: 20_000 },
  }),
  cluster('new-disks', 'Like store. Some servers lose their disks, and start with empty ones.', {
    losesDisks: true,
    settings: { snapshotBytes: 20_000 },
  }),
];
