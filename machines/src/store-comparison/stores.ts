import { type Address, address, type Member, nodeOf } from '@synod/protocol';
import type { Roles } from '@synod/protocol/internal/verify';
import { addressesOnNodes } from '../_shared/store/world.ts';
import { specification as causal, replicaMembers } from '../causal-store/verify/specification.ts';
import type { ServerSettings } from '../primary-backup/context.ts';
import { specification as primaryBackup } from '../primary-backup/index.ts';
import { primaryBackupMembers } from '../primary-backup/verify/model.ts';
import type { QuorumSettings } from '../quorum-register/context.ts';
import { specification as quorum } from '../quorum-register/index.ts';
import { quorumMembers } from '../quorum-register/verify/model.ts';
import { gossipStore } from './gossip-store.ts';
import { raftSession } from './raft-session.ts';
import { raftStore } from './raft-store.ts';

const N = 5;
const servers = addressesOnNodes('store', N);

/** The nodes that have a replica. The first node hosts the initial leader or primary. */
export const NODES: readonly string[] = servers.map(nodeOf);

/** A store with a replica on each of `NODES`. */
export interface ComparedStore {
  readonly name: string;
  /** The strongest of the four levels that holds in every possible run. */
  readonly guarantees: 'linearizable' | 'sequential' | 'causal' | 'eventual';
  readonly roles: Roles;
  /**
   * For clients on these nodes: all actors of the store, and for each client the one to which it sends `Read` and
   * `Write`.
   */
  deploy(clients: readonly string[]): { readonly members: readonly Member[]; readonly entries: readonly Address[] };
}

const serverOn = (node: string) => address('store', node);

/** Each client has an actor of its own, which takes one request at a time. */
const agentsOn = (clients: readonly string[]) => clients.map((node, index) => address(`agent${index + 1}`, node));

const direct = (
  name: string,
  guarantees: ComparedStore['guarantees'],
  roles: Roles,
  members: readonly Member[],
): ComparedStore => ({
  name,
  guarantees,
  roles,
  deploy: (clients) => ({ members, entries: clients.map(serverOn) }),
});

const onRaft = (name: string, readsLocally: boolean): ComparedStore => ({
  name,
  guarantees: readsLocally ? 'sequential' : 'linearizable',
  roles: { server: raftStore, session: raftSession },
  deploy: (clients) => {
    const entries = agentsOn(clients);
    const sessions = entries.map((self) => ({
      address: self,
      role: 'session',
      input: { home: serverOn(nodeOf(self)), readsLocally },
    }));
    const cluster = servers.map((self, index) => ({
      ...{ address: self, role: 'server' },
      // The first server wins the first election.
      // The others wait at least as long as the view service of primary and backups.
      input: {
        peers: servers.filter((peer) => peer !== self),
        electionTimeoutMs: index === 0 ? [300, 350] : [500, 800],
      },
    }));
    return { members: [...cluster, ...sessions], entries };
  },
});

const onPrimary = (mode: ServerSettings['mode']) =>
  direct(
    `primary-backup, ${mode}`,
    mode === 'synchronous' ? 'linearizable' : 'eventual',
    primaryBackup.roles,
    primaryBackupMembers(N, { mode }),
  );

const onQuorums = (r: number, w: number, reads: QuorumSettings['reads'] = 'repair'): ComparedStore => ({
  name: `quorum R=${r} W=${w}${reads === 'writeBack' ? ', write-back' : ''}`,
  guarantees: reads === 'writeBack' ? 'linearizable' : 'eventual',
  roles: quorum.roles,
  deploy: (clients) => {
    const entries = agentsOn(clients);
    return { members: quorumMembers(N, entries, { r, w, reads, timeoutMs: CLIENT_TIMEOUT_MS }), entries };
  },
});

/** How long clients should wait for a reply. */
export const CLIENT_TIMEOUT_MS = 400;

export const STORES: readonly ComparedStore[] = [
  onRaft('Raft', false),
  onRaft('Raft, local reads', true),
  onPrimary('synchronous'),
  onPrimary('asynchronous'),
  onQuorums(3, 3, 'writeBack'),
  onQuorums(3, 3),
  onQuorums(1, 5),
  onQuorums(2, 2),
  onQuorums(1, 1),
  direct('causal store', 'causal', causal.roles, replicaMembers(N, 'lastDelivered')),
  direct(
    'gossip',
    'eventual',
    { replica: gossipStore },
    servers.map((self) => ({ address: self, role: 'replica', input: { peers: servers } })),
  ),
];
