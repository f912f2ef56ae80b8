import { type Address, address, inRole, type Member, type NodeView, nodeOf, streamOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { ExternalRequest, MajorityProgress, Simulation } from '@synod/protocol/internal/verify';
import { keyValueObject, simulatedKvClients } from '../../_shared/replicated/index.ts';
import { withRandomSettings } from '../../_shared/swarm/settings.ts';
import type { RaftContext } from '../context.ts';
import { lastIndex } from '../log.ts';
import type { RaftSettings } from '../settings.ts';
import { canElectLeader, mayLoseDisk } from './fault-model.ts';
import { extensionProperties, raftOracles } from './oracles.ts';
import { promisesSurviveRestarts } from './promise-oracle.ts';
import { serverProperties } from './properties.ts';
import { progressAfterFaults } from './simulation.ts';

// The simulation in which features interact: each seed draws the settings of each server, and what operators ask of the
// cluster.

/** The values to draw settings from. Every heartbeat interval is below every election timeout, as §5.6 requires. */
const CHOICES = {
  electionTimeoutMs: [
    [100, 200],
    [150, 300],
    [150, 300],
    [120, 700],
    [500, 800],
  ],
  heartbeatIntervalMs: [25, 50, 70],
  alignsHeartbeats: [false, true],
  gathersEntries: [false, true],
  preVote: [true, true, true, false],
  identities: [true, false],
  leases: [null, null, { clockDriftBound: 1.25 }, { clockDriftBound: 2 }],
  writesInParallel: [false, true],
  maxEntries: [1, 3, 256],
  maxBytes: [1, 1, 40, 1_048_576],
  maxApplied: [1, 3, 4_096],
  snapshotBytes: [1, 300, 1_000, 4_194_304, 4_194_304],
  maxUncommittedBytes: [150, 67_108_864, 67_108_864],
} as const satisfies Partial<Record<keyof RaftSettings, readonly unknown[]>>;

type Timed = ExternalRequest & { readonly atMs: number };

/** Generates the requests that exercise a feature once. `turn` numbers the calls. */
type Feature = (stream: RandomStream, servers: readonly Address[], turn: number) => readonly ExternalRequest[];

/** Requests for a leader go to all servers. */
const FEATURES: Readonly<Record<string, Feature>> = {
  transfers: (stream, servers) => {
    const event = { type: 'leadership.transfer', ...(stream.chance(0.7) && { to: stream.pick(servers) }) };
    return servers.map((to) => ({ to, event }));
  },
  'member changes': (stream, servers) => {
    const remove = stream.shuffle(servers).slice(0, stream.pick([0, 0, 1, 1, 2]));
    const add = servers.filter((server) => !remove.includes(server) && stream.chance(remove.length > 0 ? 0.2 : 0.8));
    return servers.map((to) => ({ to, from: 'operator@o1', event: { type: 'ChangeMembers', add, remove } }));
  },
  /** A ReadReply has no request id, so each read uses a unique sender address. */
  'reads from any server': (stream, servers, turn) => [
    { to: stream.pick(servers), from: address(`reader${turn}`, 'r1'), event: { type: 'ReadRequest' } },
  ],
  suspicions: (stream, servers) => {
    const event = { type: 'detector.suspected', node: nodeOf(stream.pick(servers)) };
    return servers.filter(() => stream.chance(0.7)).map((to) => ({ to, event }));
  },
};

function drawRequests(seed: number, name: string, servers: readonly Address[], seconds: number): readonly Timed[] {
  const stream = streamOf(seed, 'raft', name);
  const gapMs = stream.pick([200, 600, 2_000]);
  const requests: Timed[] = [];
  for (let turn = 0, atMs = stream.integer(1, gapMs); atMs < seconds * 1_000; atMs += stream.integer(1, gapMs))
    for (const request of FEATURES[name]?.(stream, servers, turn++) ?? []) requests.push({ ...request, atMs });
  return requests;
}

const serversIn = (members: readonly NodeView[]) => inRole<RaftContext>(members, 'server');
const highest = (members: readonly NodeView[], of: (server: RaftContext) => number): number =>
  Math.max(...serversIn(members).map(({ context }) => of(context)));

/** The description of the liveness goal that is checked in forks of a simulation run. */
export const MAJORITY_PROGRESS_GOAL = 'a connected majority elects a leader and commits';

const hasCommitted = (now: readonly NodeView[], before: readonly NodeView[]): boolean =>
  highest(now, ({ commitIndex }) => commitIndex) > highest(before, ({ log }) => lastIndex(log));

const majority: MajorityProgress = {
  about: MAJORITY_PROGRESS_GOAL,
  withinMs: 30_000,
  forksAfter: ['InstallSnapshot', 'TimeoutNow'],
  isMajority: (members) => canElectLeader(new Map(serversIn(members).map(({ actor, context }) => [actor, context]))),
  holds: (now, before, operations) => operations > 0 && hasCommitted(now, before),
  despite: {
    faults: [{ fullDisks: true }, { fullDisks: true }, { latencyMs: 80 }, { latencyMs: 150 }, { syncMs: 80 }],
    // Like a removal, a registration is accepted when disks are full.
    request: { from: 'operator@o1', event: { type: 'RegisterClient' } },
    holds: hasCommitted,
  },
};

/** With `preVote`, servers outside the majority cannot depose its leader (dissertation §9.6). */
const disturbed: MajorityProgress['disturbed'] = {
  forMs: 2_000,
  isSteady: (now, before) => highest(now, (each) => each.currentTerm) === highest(before, (each) => each.currentTerm),
};

/** Some servers found the cluster, and `spare` others wait to be added. */
function serversOf(servers: readonly Address[], spare: number): readonly Member[] {
  const founders = servers.slice(0, servers.length - spare);
  const joining = { peers: [], join: true };
  return servers.map((self) => {
    const input = founders.includes(self) ? { peers: founders.filter((peer) => peer !== self) } : joining;
    return { address: self, role: 'server', input, inputOnNewDisk: joining };
  });
}

export const swarm: Simulation = {
  name: 'swarm',
  about:
    'Each seed draws the size of the cluster, the settings of each server, the faults, and features such as transfers and changes of members.',
  swarm: true,
  nodes: { default: 5, min: 1, max: 9 },
  clients: { default: 3, min: 1, max: 16 },
  configure: ({ nodes, clients, seed = 1, seconds = 60 }) => {
    const stream = streamOf(seed, 'raft', 'features');
    const features = Object.keys(FEATURES).filter(() => stream.chance(0.6));
    const spare = Math.min(nodes - 1, features.includes('member changes') ? stream.pick([0, 1, 1, 2]) : 0);
    const servers = upTo(nodes).map((node) => address('raft', `n${node}`));
    const [replacedDisks = 0, restoredDisks = 0] = upTo(2).map(() => (stream.chance(0.4) ? Math.ceil(seconds) : 0));
    // Commands are small, so only a low bandwidth leads to notices and full windows.
    const link = { minBytesPerSecond: streamOf(seed, 'raft', 'link').pick([500, 125_000, 125_000]) };
    const { members, drawn, used } = withRandomSettings(
      streamOf(seed, 'raft', 'settings'),
      CHOICES,
      serversOf(servers, spare),
      {
        fixed: replacedDisks + restoredDisks > 0 ? { ...link, identities: true } : link,
        // All servers need the same `maxSessions`, because it decides which commands are applied.
        shared: { maxSessions: [2, 1_000, 1_000] },
        // Different `maxBytes` make the servers split their snapshots into different parts.
        individual: { maxBytes: CHOICES.maxBytes },
      },
    );
    const client = {
      keys: ['a', 'b', 'c', 'd', 'e', 'f'].slice(0, stream.pick([1, 6, 6])),
      thinkMs: stream.pick([40, 150, 500]),
      patienceMs: stream.pick([100, 300]),
      batches: stream.chance(0.3),
    };
    return {
      members: [...members, ...simulatedKvClients(servers, clients, client)],
      requests: features.flatMap((name) => drawRequests(seed, name, servers, seconds)).sort((a, b) => a.atMs - b.atMs),
      properties: [...serverProperties, ...extensionProperties],
      oracles: replacedDisks + restoredDisks > 0 ? raftOracles : [...raftOracles, promisesSurviveRestarts],
      object: keyValueObject,
      progress: { ...progressAfterFaults, withinMs: 60_000 },
      majority: used.every(({ preVote }) => preVote !== false) ? { ...majority, disturbed } : majority,
      echoes: stream.chance(0.7),
      replacedDisks,
      restoredDisks,
      mayLoseDisk,
      // 1.1 / 0.9 is below each clockDriftBound.
      ...(used.some(({ leases }) => leases) && { maxDrift: 0.1 }),
      drawn: [...drawn, `features: ${features.join(', ') || 'none'}`, `clients: ${JSON.stringify(client)}`],
    };
  },
};
