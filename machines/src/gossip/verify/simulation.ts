import { address, type Property, type SimulationConfiguration, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { areReplicasEqual, isInfected, replicaProperties, rumorStageOrder, rumorValidity } from './properties.ts';

/** Frozen, because all sites share it. */
const sites = (nodes: number) => Object.freeze(upTo(nodes).map((node) => address('gossip', `n${node}`)));

/** Simulated milliseconds between two writes. */
const EVERY_MS = 200;
/** Writes of one client. */
const WRITES = 200;
const KEYS = 5;

type Requests = NonNullable<SimulationConfiguration['requests']>;

/** Clients write at one node after the other; every fourth write deletes. All values differ. */
const writes = (nodes: number, clients: number): Requests =>
  upTo(clients).flatMap((client) =>
    upTo(WRITES).map((number) => ({
      to: address('gossip', `n${((number + client) % nodes) + 1}`),
      atMs: number * EVERY_MS + client,
      event: {
        type: 'gossip.put',
        key: `k${(number * 7 + client) % KEYS}`,
        value: number % 4 === 0 ? null : `${client}.${number}`,
      },
    })),
  );

const replicas = (name: string, about: string, settings: object): Simulation => ({
  name,
  about,
  nodes: { default: 5, min: 2, max: 1_000 },
  clients: { default: 2, min: 1, max: 8 },
  configure: ({ nodes, clients }) => {
    const peers = sites(nodes);
    return {
      members: peers.map((self) => ({ address: self, role: 'replica', input: { peers, ...settings } })),
      requests: writes(nodes, clients),
      properties: replicaProperties,
      progress: { about: 'all replicas hold the same facts', withinMs: 60_000, holds: (now) => areReplicasEqual(now) },
    };
  },
});

const rumorProperties: readonly Property[] = [rumorValidity('x'), rumorStageOrder];

export const gossipSimulations: readonly Simulation[] = [
  replicas(
    'replicas',
    'Clients write, change and delete facts, under all faults. Replicas keep death certificates for 20 rounds.',
    {
      retentionRounds: 20,
      intervalMs: 500,
    },
  ),
  replicas('merkle', 'Like replicas, but with hash trees and few entries per message.', {
    digest: 'merkle',
    retentionRounds: 20,
    intervalMs: 500,
    leafOwners: 1,
    maxEntries: 4,
  }),
  {
    name: 'rumor',
    about: 'Sites push and pull one rumour, under all faults. It dies out, and no site hears anything else.',
    nodes: { default: 20, min: 2, max: 10_000 },
    clients: { default: 1, min: 1, max: 1 },
    configure: ({ nodes }) => {
      const peers = sites(nodes);
      return {
        members: peers.map((self) => ({ address: self, role: 'rumor', input: { peers, exchange: 'pushPull', k: 2 } })),
        requests: upTo(5).map((second) => ({
          to: peers[0] as (typeof peers)[0],
          atMs: second * 1_000,
          event: { type: 'rumor.start', update: 'x' },
        })),
        properties: rumorProperties,
        progress: {
          about: 'nobody spreads the rumour any more',
          withinMs: 60_000,
          holds: (now) => now.every((node) => !isInfected(node)),
        },
      };
    },
  },
];
