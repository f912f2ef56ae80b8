import { type Address, address, inRole, type NodeView, streamOf, upTo } from '@synod/protocol';
import type { MajorityProgress, Simulation } from '@synod/protocol/internal/verify';
import { keyValueObject, simulatedKvClients } from '../../_shared/replicated/index.ts';
import { withRandomSettings } from '../../_shared/swarm/settings.ts';
import type { ReplicaContext, ReplicaSettings } from '../context.ts';
import { lastSlot } from '../log.ts';
import { isMajority } from '../proposer.ts';
import { swarmProperties } from './properties.ts';
import { progressAfterFaults } from './simulation.ts';

/** The values from which settings are drawn. Every heartbeat interval is below every leader timeout. */
const CHOICES = {
  leaderTimeoutMs: [
    [100, 200],
    [150, 300],
    [150, 300],
    [120, 700],
    [500, 800],
  ],
  heartbeatIntervalMs: [25, 50, 70],
  checkQuorum: [true, true, true, true, true, true, true, false],
  window: [1, 1, 2, 8, 256],
  catchUpPatience: [0, 2, 8],
  maxEntries: [1, 3, 256],
  maxBytes: [1, 100, 1_048_576],
} as const satisfies Partial<Record<keyof ReplicaSettings, readonly unknown[]>>;

const replicasIn = (members: readonly NodeView[]) =>
  inRole<ReplicaContext>(members, 'replica').map(({ context }) => context);
const highest = (members: readonly NodeView[], of: (replica: ReplicaContext) => number): number =>
  Math.max(...replicasIn(members).map(of));
const roundOf = ({ promised }: ReplicaContext): number => promised?.round ?? 0;

/** Describes the liveness goal that the simulator checks in forked copies of a run. */
export const MAJORITY_PROGRESS = 'a connected majority elects a leader and has commands chosen';

const majority: MajorityProgress = {
  about: MAJORITY_PROGRESS,
  withinMs: 30_000,
  isMajority: (members) => {
    const replicas = replicasIn(members);
    const addresses = replicas.map(({ self }) => self);
    return replicas.some((replica) => isMajority(replica, addresses));
  },
  holds: (now, before, operations) =>
    operations > 0 && highest(now, ({ chosenThrough }) => chosenThrough) > highest(before, ({ log }) => lastSlot(log)),
};

/** With `checkQuorum`, replicas outside the majority do not depose its leader again and again. */
const disturbed: MajorityProgress['disturbed'] = {
  forMs: 2_000,
  isSteady: (now, before) => highest(now, roundOf) === highest(before, roundOf),
};

export const swarm: Simulation = {
  name: 'swarm',
  about: 'Each seed draws the size of the cluster, the settings of each replica, and the faults.',
  swarm: true,
  nodes: { default: 5, min: 1, max: 9 },
  clients: { default: 6, min: 1, max: 16 },
  configure: ({ nodes, clients, seed = 1 }) => {
    const stream = streamOf(seed, 'multi-paxos', 'swarm');
    const replicas: readonly Address[] = upTo(nodes).map((node) => address('replica', `n${node}`));
    // `maxSessions` decides which commands are applied, so it must be the same on all replicas.
    // Clients make no progress with fewer sessions than clients.
    const maxSessions = stream.pick([clients + 1, 1_000, 1_000]);
    const client = {
      keys: ['a', 'b', 'c'].slice(0, stream.pick([1, 3])),
      thinkMs: stream.pick([40, 150, 500]),
      patienceMs: stream.pick([30, 100, 300]),
    };
    const echoes = stream.chance(0.7);
    const { members, drawn, used } = withRandomSettings(
      stream,
      CHOICES,
      replicas.map((self) => ({
        address: self,
        role: 'replica',
        input: { peers: replicas.filter((peer) => peer !== self), maxSessions },
      })),
    );
    return {
      members: [...members, ...simulatedKvClients(replicas, clients, client)],
      properties: swarmProperties,
      object: keyValueObject,
      // Require over 10 operations per client, because a leader that keeps slowing down still completes a few.
      progress: {
        ...progressAfterFaults,
        holds: (now, healed, operations) =>
          operations > 10 * clients && progressAfterFaults.holds(now, healed, operations),
      },
      majority: used.some(({ checkQuorum }) => checkQuorum === false) ? majority : { ...majority, disturbed },
      echoes,
      drawn: [...drawn, `maxSessions: ${maxSessions}`, `clients: ${JSON.stringify(client)}`],
    };
  },
};
