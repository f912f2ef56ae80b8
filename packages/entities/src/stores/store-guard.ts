import type { RaftContext } from '@synod/machines/raft';
import { type Address, address, type Message, type SynodError } from '@synod/protocol';
import { isMemberCheck } from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { localEntitiesError, raftActorOf, storeMismatchError } from './node-data.ts';
import type { TableReplica } from './replicated-state.ts';
import {
  askProfile,
  IDENTITY_QUESTION,
  nodesOf,
  type ReplicaProfile,
  storeIdentityOf,
  votersOf,
} from './store-identity.ts';

/** The shortest time between two questions to a node, in milliseconds. */
const ASK_MS = 250;
/** How long a majority waits for the other founders before it founds a store. */
const FOUNDING_MS = 2_000;
/** How long an empty node waits for the log of an existing store before its calls fail at once. */
const JOINING_MS = 10_000;

interface StoreGuardParts {
  readonly system: System;
  readonly name: string;
  readonly hasLocalEntities: boolean;
  /** The members of the store's other names, if it has any. */
  storeMembers(): readonly string[] | undefined;
}

interface Peer {
  /** The id of its disk, as its last question or answer gave it. */
  disk?: string;
  profile?: ReplicaProfile;
  askedAt: number;
  /** Whether it belongs to this store, or cannot be checked. It is then asked no more. */
  isAccepted?: boolean;
}

/**
 * Keeps two stores with the same node names apart. Raft alone would merge their logs.
 *
 * After each start, a replica exchanges no Raft message with a node until that node has told what its disk holds. A disk changes
 * only with a restart, so of any two nodes at least one knows the other's present disk. Raft repeats the dropped messages, and
 * each of them repeats the question.
 */
export class StoreGuard {
  readonly #parts: StoreGuardParts;
  readonly #internals: ReturnType<typeof internalsOf>;
  readonly #address: Address;
  readonly #peers = new Map<string, Peer>();
  readonly #warnings = new Set<string>();
  #replica: TableReplica | undefined;
  #startedAt = 0;
  /** The founders that had not answered when this node voted for a new store. */
  #absent: readonly string[] = [];

  constructor(parts: StoreGuardParts) {
    this.#parts = parts;
    this.#internals = internalsOf(parts.system);
    this.#address = address(raftActorOf(parts.name), parts.system.node);
  }

  /** Starts the replica behind this guard. */
  async protect(start: () => Promise<TableReplica>): Promise<TableReplica> {
    const { filters } = this.#internals;
    // The name is open already, so the start fails.
    if (filters.has(this.#address)) return start();
    filters.set(this.#address, (node, message, isOutgoing) => this.#admits(node, message, isOutgoing));
    this.#replica = await start().catch((error: unknown) => {
      this.close();
      throw error;
    });
    this.#startedAt = this.#internals.host.clock.now();
    return this.#replica;
  }

  close(): void {
    this.#internals.filters.delete(this.#address);
  }

  askMembers(): void {
    for (const node of nodesOf(this.#context)) if (node !== this.#parts.system.node) this.#ask(node);
  }

  /** Returns this node's profile, if `question` asks for it. */
  answer(question: string, node: string): ReplicaProfile | undefined {
    if (!question.startsWith(IDENTITY_QUESTION)) return undefined;
    const disk = question.slice(IDENTITY_QUESTION.length);
    if (this.#peers.get(node)?.disk !== disk) {
      this.#peers.set(node, { disk, askedAt: Number.NEGATIVE_INFINITY });
      this.#ask(node);
    }
    const context = this.#context;
    const hasLog = context.log.length > 0;
    return {
      disk: context.identity?.id ?? null,
      holds: this.#parts.hasLocalEntities ? 'local entities' : hasLog ? 'log' : 'nothing',
      identity: storeIdentityOf(context),
      members: [...((!hasLog && this.#parts.storeMembers()) || nodesOf(context))],
    };
  }

  /** @throws SynodError `ENTITY_STORE_MISMATCH` while this node must not serve, or cannot without an operator. */
  check(): void {
    const error = this.#problem();
    if (!error) return;
    this.#warn(error.code, error.message);
    throw error;
  }

  get #context(): RaftContext {
    return (this.#replica as TableReplica).context;
  }

  get #ageMs(): number {
    return this.#internals.host.clock.now() - this.#startedAt;
  }

  #admits(node: string, message: Message, isOutgoing: boolean): boolean {
    if (this.#peers.get(node)?.isAccepted || isMemberCheck(message)) return true;
    if (!this.#replica) return false;
    const { profile } = this.#ask(node);
    if (!profile || this.#parts.hasLocalEntities || this.#isForeign(node, profile)) return false;
    if (this.#context.log.length > 0) return true;
    // The first entries of a new store may leave before the context shows them.
    if (isOutgoing && message.type === 'AppendEntries') return profile.holds === 'nothing';
    const isFounding = 'lastLogIndex' in message && message.lastLogIndex === 0;
    return !isFounding || this.#mayFound(profile, message, isOutgoing);
  }

  /** Whether a candidate without a log may ask for a vote. */
  #mayFound({ members, isPartial }: ReplicaProfile, { type }: Message, isCandidate: boolean): boolean {
    const { system, name } = this.#parts;
    if (this.#unaccepted().some(({ holds }) => holds !== 'nothing')) return false;
    const founders = nodesOf(this.#context);
    if (isCandidate && !isPartial && `${members}` !== `${founders}`) return false;
    const absent = founders.filter((node) => node !== system.node && !this.#ask(node).profile);
    if (absent.length > 0 && this.#ageMs < FOUNDING_MS) return false;
    this.#absent = absent;
    if (absent.length > 0 && type === 'RequestVote')
      this.#warn(
        'ENTITY_STORE_FOUNDED',
        `Founding an empty store of the entities "${name}" without an answer from ${absent.join(', ')}. If entities are stored there, stop this node.`,
      );
    return true;
  }

  #isForeign(node: string, { holds, identity, isPartial }: ReplicaProfile): boolean {
    if (holds !== 'log') return holds === 'local entities';
    const own = storeIdentityOf(this.#context);
    if (own.length === 0) return false;
    if (!isPartial) return identity.length > 0 && !identity.some((disk) => own.includes(disk));
    return this.#absent.includes(node) && this.#unseenFounders().includes(node);
  }

  #unseenFounders(): string[] {
    return votersOf(this.#context).flatMap(({ node, disk }) => (disk === undefined ? node : []));
  }

  #unaccepted(): (ReplicaProfile & { readonly node: string })[] {
    return [...this.#peers].flatMap(([node, { profile, isAccepted }]) =>
      profile && !isAccepted ? { ...profile, node } : [],
    );
  }

  /** Asks a node for its profile, unless it was asked just now. */
  #ask(node: string): Peer {
    const now = this.#internals.host.clock.now();
    const peer = this.#peers.get(node) ?? { askedAt: Number.NEGATIVE_INFINITY };
    if (Math.abs(now - peer.askedAt) < ASK_MS) return peer;
    peer.askedAt = now;
    this.#peers.set(node, peer);
    // The router is in the middle of a message, so the question waits for a microtask.
    Promise.resolve()
      .then(() => askProfile(this.#parts.system, this.#parts.name, node, this.#context))
      .then(
        (profile) => this.#note(node, peer, profile),
        () => {},
      );
    return peer;
  }

  #note(node: string, peer: Peer, profile: ReplicaProfile): void {
    const { disk, holds, identity, isPartial } = profile;
    const context = this.#context;
    const isForeign = this.#isForeign(node, profile);
    const isCompared = storeIdentityOf(context).length > 0 && (isPartial || identity.length > 0);
    const isUncheckable = context.log.length > 0 && (disk === null || !context.settings.identities);
    peer.disk = `${disk}`;
    peer.profile = profile;
    peer.isAccepted = holds === 'log' && !isForeign && (isCompared || isUncheckable);
    if (holds === 'nothing') this.#absent = this.#absent.filter((each) => each !== node);
    if (isForeign) this.#warn('ENTITY_STORE_MISMATCH', this.#foreignError(node, profile).message);
  }

  #foreignError(node: string, { holds }: ReplicaProfile): SynodError {
    const { system, name } = this.#parts;
    if (holds === 'local entities') return localEntitiesError(name, node);
    return storeMismatchError(
      `${system.node} and ${node} hold different stores of the entities "${name}"; empty the disks of one store, and call recoverStore if the other has no majority.`,
    );
  }

  #problem(): SynodError | undefined {
    const { system, name, hasLocalEntities } = this.#parts;
    if (hasLocalEntities) return localEntitiesError(name, system.node);
    const others = this.#unaccepted();
    if (others.length === 0) return undefined;
    const [context, unseen] = [this.#context, this.#unseenFounders()];
    // A store yields only if it was founded without a node, so a stray node cannot stop any other.
    const rival = others.find(
      (other) =>
        (unseen.includes(other.node) || (unseen.length > 0 && other.members.includes(system.node))) &&
        this.#isForeign(other.node, other),
    );
    if (rival) return this.#foreignError(rival.node, rival);
    const voters = votersOf(context);
    if (context.leader !== null || voters.length === 0) return undefined;
    const lost = voters.filter(({ node, disk }) =>
      others.some((other) => other.node === node && disk !== undefined && (other.disk ?? disk) !== disk),
    );
    if (2 * lost.length >= voters.length)
      return storeMismatchError(
        `The entities "${name}" have no majority without the former disks of ${lost.map(({ node }) => node).join(', ')}; bring those back, or call recoverStore on ${system.node}.`,
      );
    if (context.log.length > 0 || this.#ageMs < JOINING_MS) return undefined;
    const holder = others.find(({ holds }) => holds === 'log');
    if (holder)
      return storeMismatchError(
        `${holder.node} holds the entities "${name}", but no leader sends them to ${system.node}; start the other members, add this node, or call recoverStore on ${holder.node} if the majority is lost.`,
      );
    const other = others.find(({ members }) => members.length > 0 && `${members}` !== `${nodesOf(context)}`);
    return (
      other &&
      storeMismatchError(
        `${other.node} would found the entities "${name}" with other members (${other.members.join(', ')}); correct the option peers.`,
      )
    );
  }

  #warn(code: string, text: string): void {
    if (!this.#warnings.has(text)) this.#internals.host.warn(code, text);
    this.#warnings.add(text);
  }
}
