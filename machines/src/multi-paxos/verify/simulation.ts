import { type Address, inRole, type Member, type NodeView, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { keyValueObject, simulatedKvClients } from '../../_shared/replicated/index.ts';
import type { ReplicaContext } from '../context.ts';
import { lastSlot } from '../log.ts';
import { multiPaxosProperties } from './properties.ts';

const at = (node: number): Address => `replica@n${node}`;

const replicas = (nodes: number): readonly Member[] => {
  const all = upTo(nodes).map(at);
  const peersOf = (self: Address) => all.filter((peer) => peer !== self);
  // Small limits for the window and for CatchUp, so that a run reaches both.
  return all.map((self) => ({
    address: self,
    role: 'replica',
    input: { peers: peersOf(self), window: 8, maxEntries: 4 },
  }));
};

/** Each client sends a command every `EVERY_MS` for a duration of `FOR_MS`, in simulated time. */
const EVERY_MS = 250;
const FOR_MS = 60_000;

/** Each client sends to all replicas, and the leader proposes. Every request has a distinct command. */
const asked = (nodes: number, clients: number) =>
  upTo(Math.floor(FOR_MS / EVERY_MS)).flatMap((turn) =>
    upTo(clients).flatMap((client) =>
      upTo(nodes).map((node) => ({
        to: at(node),
        from: `client@c${client}` as const,
        atMs: turn * EVERY_MS + client,
        event: {
          type: 'ClientRequest',
          clientId: client,
          sequenceNum: turn,
          answeredBelow: turn,
          command: { type: 'write', key: 'x', value: turn * clients + client },
        },
      })),
    ),
  );

/** Whether a leader exists, and all its proposals are chosen and applied everywhere. */
function isSettled(nodes: readonly NodeView[]): boolean {
  const all = inRole<ReplicaContext>(nodes, 'replica');
  const leader = all.find(({ up, value }) => up && typeof value === 'object' && 'leading' in value)?.context;
  if (!leader) return false;
  return all.every(({ up, context }) => up && context.lastApplied === lastSlot(leader.log));
}

/** Once faults have healed, clients are served, and what was chosen by then is applied everywhere. */
function isServing(now: readonly NodeView[], healed: readonly NodeView[], operations: number): boolean {
  const chosen = Math.max(...inRole<ReplicaContext>(healed, 'replica').map(({ context }) => context.chosenThrough));
  return operations > 0 && inRole<ReplicaContext>(now, 'replica').every(({ context }) => context.lastApplied >= chosen);
}

export const progressAfterFaults = {
  about: 'clients are answered, and every replica has applied what was chosen when the faults ended',
  withinMs: 30_000,
  holds: isServing,
};

export const simulations: readonly Simulation[] = [
  {
    name: 'store',
    about: 'A key-value store with clients. The simulator checks the histories of the clients for linearizability.',
    nodes: { default: 5, min: 3, max: 9 },
    clients: { default: 3, min: 1, max: 16 },
    configure: ({ nodes, clients }) => ({
      members: [...replicas(nodes), ...simulatedKvClients(upTo(nodes).map(at), clients)],
      properties: multiPaxosProperties,
      object: keyValueObject,
      progress: progressAfterFaults,
    }),
  },
  {
    name: 'deaf-leader',
    about:
      'The store, in which one replica, usually the leader, hears no other one after all other faults have healed.',
    nodes: { default: 5, min: 3, max: 9 },
    clients: { default: 3, min: 1, max: 16 },
    configure: ({ nodes, clients }) => ({
      members: [...replicas(nodes), ...simulatedKvClients(upTo(nodes).map(at), clients)],
      properties: multiPaxosProperties,
      object: keyValueObject,
      progress: {
        about: 'clients are answered although one replica hears no other',
        withinMs: 30_000,
        whileDeaf: true,
        // Require more replies than could already be in flight when the replica stops receiving.
        holds: (_now, _healed, operations) => operations > 10 * clients,
      },
    }),
  },
  {
    name: 'cluster',
    about: 'Clients send commands to all replicas, four times per second.',
    nodes: { default: 5, min: 3, max: 9 },
    clients: { default: 3, min: 1, max: 16 },
    configure: ({ nodes, clients }) => ({
      members: replicas(nodes),
      properties: multiPaxosProperties,
      requests: asked(nodes, clients),
      progress: {
        about: 'one replica leads, and every replica has applied all that it proposed',
        // A slow link must first drain the backlog from before the faults ended.
        withinMs: 30_000,
        holds: isSettled,
      },
    }),
  },
];
