import { setTimeout } from 'node:timers/promises';
import type { KvNode } from '@synod/kv';
import type { KvCluster, KvLog, KvPeer } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import type { MemberView } from '@synod/protocol/internal/host';
import type { ClusterHandle, Transport } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { JoinContact } from './contact.ts';
import type { NodeFile } from './node-file.ts';
import { rivalsOfFounder } from './rivals.ts';

/** The intervals between checks of the peers, and between searches for unreachable ones, in milliseconds. */
const CHECK_MS = 250;
const SEARCH_MS = 5_000;

interface PeersOptions {
  readonly cluster: ClusterHandle;
  readonly transport: Transport;
  readonly file: NodeFile;
  readonly save: (file: NodeFile) => Promise<void>;
  /** Identifies the nodes at the `--join` addresses, and at the URLs `more`. */
  readonly search: (more: readonly string[]) => Promise<readonly JoinContact[]>;
  /** Stops a recovered store from serving, until the node `rival` has joined with an empty directory. */
  readonly suspend: (rival: string) => void;
  /** Ends the only member of a cluster, which has met other clusters at these URLs. */
  readonly yieldTo: (rivals: string[]) => void;
  readonly log: KvLog;
}

/** Tracks the addresses and versions of peers through SWIM. Stores the addresses, and adds joining nodes as members. */
export class PeerTracker implements KvCluster {
  readonly #options: PeersOptions;
  readonly #adding = new Set<string>();
  #file: NodeFile;
  /** The file as it was last written. */
  #saved = '';

  constructor(options: PeersOptions) {
    this.#options = options;
    this.#file = options.file;
  }

  peers(): readonly KvPeer[] {
    const { members, gone } = this.#options.cluster;
    const unheard = Object.entries(this.#file.addresses).map(
      ([node, address]): KvPeer => ({ node, state: 'unknown', address, api: null, version: null, isJoining: false }),
    );
    const all = [...unheard, ...[...gone, ...members].map(peerOf)];
    return [...new Map(all.map((peer) => [peer.node, peer])).values()];
  }

  /** Merges entries into this node's published metadata. An undefined value removes its entry. */
  describe(facts: Readonly<Record<string, string | undefined>>): void {
    const { cluster } = this.#options;
    const { life: _, ...before } = cluster.members.find(({ node }) => node === this.#file.node)?.metadata ?? {};
    const all = Object.entries({ ...before, ...facts });
    cluster.describe(Object.fromEntries(all.filter((fact): fact is [string, string] => fact[1] !== undefined)));
  }

  /** Checks and searches for peers periodically until the signal is aborted. */
  async follow(kv: KvNode, signal: AbortSignal): Promise<void> {
    const every = async (pauseMs: number, work: () => Promise<void>) => {
      for (let lastLogged = ''; !signal.aborted; await setTimeout(pauseMs, undefined, { signal }).catch(() => {})) {
        const error: unknown = await work().catch((thrown: unknown) => thrown);
        const text = error === undefined ? '' : describeError(error);
        if (text !== '' && text !== lastLogged && !signal.aborted)
          this.#options.log({ level: 'error', code: isSynodError(error) ? error.code : 'INTERNAL', text, error });
        lastLogged = text;
      }
    };
    await Promise.all([every(CHECK_MS, () => this.#check(kv)), every(SEARCH_MS, () => this.#search())]);
  }

  async #check(kv: KvNode): Promise<void> {
    const { node: self, role, members } = kv.status();
    const names = [...members.voters, ...members.learners];
    const peers = this.peers();
    // A node that joins does not know the leader until the leader has made it a learner.
    if (role === 'leader')
      for (const { node, state, isJoining } of peers)
        if (state === 'alive' && isJoining && !names.includes(node)) this.#add(kv, node, () => {});
    if (this.#file.isJoining && names.includes(self)) this.#add(kv, self, () => this.#joined());
    const isNeeded = ({ node, state }: KvPeer) => state === 'alive' || names.includes(node) || !names.includes(self);
    const others = peers.filter((peer) => peer.node !== self && isNeeded(peer));
    const addresses = others.flatMap(({ node, address }) => (address ? [[node, address]] : [])).sort();
    const { former, ...kept } = this.#file;
    const isRecovering = former && (members.voters.length < 2 || members.learners.length > 0);
    const file = { ...kept, addresses: Object.fromEntries(addresses), ...(isRecovering && { former }) };
    this.#file = file;
    if (JSON.stringify(file) === this.#saved) return;
    await this.#options.save(file);
    this.#saved = JSON.stringify(file);
  }

  /** Starts adding a member. After a failure, the next check retries. */
  #add(kv: KvNode, node: string, done: () => void): void {
    if (this.#adding.has(node)) return;
    this.#adding.add(node);
    void kv
      .changeMembers({ add: [node] })
      .then(done, () => {})
      .finally(() => this.#adding.delete(node));
  }

  #joined(): void {
    this.#file = { ...this.#file, isJoining: false };
    this.describe({ joining: undefined });
    this.#options.log({ level: 'info', code: 'NODE_JOINED', text: 'This node has all data and votes.' });
  }

  /**
   * Rediscovers members whose address changed while this node was down or was changing its address too.
   * After a recovery, it also looks for rivals, whose Raft messages the transport refuses.
   */
  async #search(): Promise<void> {
    const { cluster, transport, search, suspend, yieldTo, log } = this.#options;
    const { former } = this.#file;
    const isUp = (name: string) => cluster.members.some(({ node }) => node === name);
    if (!former && cluster.members.length > 1 && Object.keys(this.#file.addresses).every(isUp)) return;
    const contacts = await search(Object.values(former?.addresses ?? {}));
    const rivals = rivalsOfFounder(this.#file, contacts);
    if (rivals.length > 0) return yieldTo(rivals);
    for (const rival of rivalsAmong(contacts, this.#file)) suspend(rival);
    for (const { node, url, clusterId } of contacts) {
      if (clusterId !== this.#file.clusterId)
        log({ level: 'error', code: 'HANDSHAKE_CLUSTER', text: foreign(node, url) });
      else if (!isUp(node)) {
        transport.learn?.(node, url);
        transport.release?.(node);
      }
    }
  }
}

/**
 * The nodes that keep a recovered node from serving. A handshake does not show a leader, so the former cluster counts
 * while a majority of it answers, and any other cluster always.
 */
function rivalsAmong(contacts: readonly JoinContact[], { node: self, clusterId, former }: NodeFile): string[] {
  if (!former) return [];
  const foreign = contacts.filter((contact) => contact.clusterId !== clusterId && contact.node !== self);
  const old = new Set(foreign.filter((contact) => contact.clusterId === former.clusterId).map(({ node }) => node));
  const hasMajority = 2 * old.size > new Set([self, ...old, ...Object.keys(former.addresses)]).size;
  return foreign.map(({ node }) => node).filter((node) => hasMajority || !old.has(node));
}

const peerOf = ({ node, status, metadata }: MemberView): KvPeer => ({
  node,
  state: status,
  address: metadata.url ?? null,
  api: metadata.api ?? null,
  version: metadata.version ?? null,
  isJoining: metadata.joining !== undefined,
});

const foreign = (node: string, url: string): string =>
  `${node} at ${url} belongs to another cluster of the same name, so "synod init" was run twice, or "synod recover" has founded a new one. Stop the nodes of the wrong cluster, and let them join with an empty directory.`;
