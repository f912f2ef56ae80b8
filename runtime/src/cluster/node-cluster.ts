import { actorOf, address, type Envelope, isSynodError, type Message, nodeOf, SynodError } from '@synod/protocol';
import type {
  FactChanged,
  GossipRequest,
  MembershipEvent,
  MembershipRequest,
  MemberView,
  Metadata,
  ServiceRecipe,
} from '@synod/protocol/internal/host';
import { checkOptions } from '@synod/statechart/internal';
import { Subject } from 'rxjs';
import { duplicateHandshakeError } from '../transport/handshake.ts';
import { SYSTEM_ACTOR } from '../watches.ts';
import type { ClusterEvent, ClusterHandle, JoinOptions, LeaveOptions } from './cluster.ts';
import { type ControlMessage, parseControlMessage } from './control.ts';
import * as errors from './errors.ts';
import { GossipedFacts } from './facts.ts';
import type { ClusterHost } from './host.ts';
import { type MembershipChange, MemberTable } from './members.ts';
import { checkMetadata, incarnationIdOf, METADATA_KEYS, startsOf } from './metadata.ts';
import { OneTimeEvent } from './milestone.ts';
import type { ClusterOptions } from './options.ts';
import { Partitions } from './partitions.ts';
import { FactRegistry } from './registry.ts';
import { FactTopics } from './topics.ts';

/** Implements `ClusterHandle` for one node, on top of a membership actor and a gossip actor. */
export class NodeCluster implements ClusterHandle {
  readonly name: string;
  readonly events$ = new Subject<ClusterEvent>();
  readonly registry: FactRegistry;
  readonly topics: FactTopics;
  readonly #options: ClusterOptions;
  readonly #host: ClusterHost;
  readonly #members: MemberTable;
  readonly #facts: GossipedFacts;
  readonly #partitions: Partitions;
  readonly #joined: OneTimeEvent;
  readonly #departed: OneTimeEvent;
  #refusal: SynodError | undefined;
  #leaving = false;
  #closed = false;

  constructor(options: ClusterOptions, host: ClusterHost) {
    this.#options = options;
    this.#host = host;
    this.name = options.cluster ?? 'synod';
    const { node, clock, send } = host;
    const isAlive = host.isAlive.bind(host);
    this.#members = new MemberTable(node, this.#metadata(options.metadata ?? {}), options.splitBrain !== undefined);
    this.#joined = new OneTimeEvent(clock);
    this.#departed = new OneTimeEvent(clock);
    this.#facts = new GossipedFacts({
      node,
      ask: (request) => this.#askGossip(request),
      peers: () => this.members.map((member) => address(options.membership.gossip.name, member.node)),
      member: (other) => this.#members.get(other),
      defer: (callback) => clock.defer(callback),
      note: host.note,
    });
    const facts = this.#facts;
    this.registry = new FactRegistry({ node, facts, isAlive, isParked: (actor) => host.isParked(actor) });
    const publish = (other: string, topic: string, message: Message) => {
      const publication = { type: 'Publish', topic, message } as const;
      host.post.checkSend(address(SYSTEM_ACTOR, other), publication);
      this.#sendControl(other, publication);
    };
    this.topics = new FactTopics({ node, self: address(SYSTEM_ACTOR, node), facts, isAlive, publish, send });
    this.#partitions = new Partitions(options, this.#members, {
      ...host,
      ask: (request) => this.#askMember(request),
      sendControl: (other, message) => host.sendLossy(address(SYSTEM_ACTOR, other), message),
      remove: (other) => this.#apply(other, this.#members.markDown(other)),
      describe: (metadata) => this.#describe(metadata),
      down: (why) => this.#down(why),
    });
  }

  get members(): readonly MemberView[] {
    return this.#members.present;
  }

  get gone(): readonly MemberView[] {
    return this.#members.gone;
  }

  /** Starts both actors. The transport must have started, so that its URL is known. */
  async start(): Promise<void> {
    const { node, transport, spawn } = this.#host;
    const { membership, metadata = {} } = this.#options;
    for (const [seed, url] of Object.entries(membership.seedUrls)) {
      if (seed === node) continue;
      transport?.learn?.(seed, url);
      // A seed is not a member yet, and may advertise another URL.
      transport?.release?.(seed, url);
    }
    const published = this.#metadata(metadata);
    this.#members.describe(published);
    this.#learn(node, published);
    const confirmsDeaths = this.#options.splitBrain !== undefined;
    const about = { node, cluster: this.name, metadata: published, confirmsDeaths };
    const onGossip = (event: Message) => this.#onGossip(event as FactChanged);
    await spawn(membership.gossip, membership.gossip.input(about), onGossip, () => this.#facts.gossipRestarted());
    await spawn(membership.member, membership.member.input(about), (event) => this.#onMember(event as MembershipEvent));
  }

  async joined(options: JoinOptions = {}): Promise<void> {
    checkOptions('joined', options, 'timeoutMs');
    const { timeoutMs } = options;
    return this.#joined.wait(
      timeoutMs,
      () => this.#refusal ?? errors.seedsUnreachableError(this.#host.node, timeoutMs),
    );
  }

  describe(metadata: Metadata): void {
    checkMetadata(metadata);
    const { url, age } = this.#members.self.metadata;
    const published = this.#metadata({ ...(url && { url }), ...(age && { age }), ...metadata });
    this.#learn(this.#host.node, published);
    this.#describe(published);
  }

  async leave(options: LeaveOptions = {}): Promise<void> {
    checkOptions('leave', options, 'timeoutMs');
    const { timeoutMs = 5_000 } = options;
    const { node, note, isAlive } = this.#host;
    if (!this.#leaving) {
      this.#leaving = true;
      this.#partitions.close();
      this.#joined.settle(errors.clusterLeftError(node));
      if (!isAlive(this.#options.membership.member.name)) this.#departed.settle();
      this.#askMember({ type: 'member.leave' });
    }
    const given = this.#departed.wait(timeoutMs, () => errors.leaveTimeoutError(node));
    await given.catch((error: SynodError) => note(error.message, error.code));
    for (const other of this.#members.forgetOthers()) this.#facts.membershipChanged(other);
  }

  /** Leaves the cluster, if the node has joined and is still running. */
  async depart(): Promise<void> {
    if (this.#joined.isReached && !this.#closed) await this.leave();
  }

  /** Handles a message to the node's `system` address. Returns false if the cluster has no use for it. */
  receive(envelope: Envelope): boolean {
    const { from, message } = envelope;
    const control = actorOf(from) === SYSTEM_ACTOR ? parseControlMessage(message) : undefined;
    if (control?.type === 'Publish' && this.topics.has(control.topic)) {
      const actors = this.topics.receive(control.topic, { from, message: control.message });
      for (const actor of actors)
        this.#host.post.deliver({ ...envelope, to: address(actor, this.#host.node), message: control.message });
      return true;
    }
    if (control?.type === 'Defeat') {
      const isForThisLife = control.life === this.#host.incarnationId && !this.#leaving;
      if (isForThisLife) this.#partitions.toldOfDefeat(nodeOf(from), control);
      return true;
    }
    const isMember = this.#members.has(nodeOf(from)) || this.#members.endOf(nodeOf(from)) !== undefined;
    if (control?.type !== 'Down' || control.life !== this.#host.incarnationId || !this.#options.splitBrain || !isMember)
      return false;
    this.#partitions.toldToStop(nodeOf(from));
    return true;
  }

  has(node: string): boolean {
    return this.#members.has(node);
  }

  /** Returns why a node's actors have ended, if it is a former member. */
  endOf(node: string): string | undefined {
    return this.#members.endOf(node);
  }

  /** Whether the incarnation `life` of a node is the one that is gone, or has been replaced. */
  hasEnded(node: string, life: string): boolean {
    const member = this.#members.get(node);
    if (member) return incarnationIdOf(member) !== life;
    const gone = this.gone.find((each) => each.node === node);
    return !gone || (incarnationIdOf(gone) ?? life) === life;
  }

  /** Announces the end of a node that has been neither a member nor connected for too long. */
  giveUp(node: string): void {
    this.#host.nodeEnded(node, 'node-unreachable');
  }

  /** Must be called when an actor of this node has ended. */
  ended(actor: string): void {
    this.registry.ended(actor);
    this.topics.ended(actor);
    if (actor === this.#options.membership.member.name) this.#departed.settle();
  }

  close(): void {
    this.#closed = true;
    this.#partitions.close();
    this.#joined.settle(errors.clusterStoppedError());
    this.#departed.settle();
    this.topics.close();
    this.#facts.close();
    this.events$.complete();
  }

  #onMember(event: MembershipEvent): void {
    if (this.#closed) return;
    switch (event.type) {
      case 'memberChanged':
        return this.#leaving ? undefined : this.#onChange(event.member);
      case 'memberJoined':
        if (!this.#joined.isReached) this.#partitions.takeAge();
        return this.#joined.settle();
      case 'memberHeard':
        return this.#leaving ? undefined : this.#partitions.heard(event);
      case 'memberDeparted':
        return this.#departed.settle();
      case 'membershipRefused':
        return this.#onRefusal(event);
    }
  }

  #onGossip(event: FactChanged | Extract<MembershipEvent, { type: 'membershipRefused' }>): void {
    if (this.#closed) return;
    if (event.type === 'factChanged') this.#facts.learn(event.node, event.key, event.value);
    else if (event.type === 'membershipRefused') this.#onRefusal(event);
  }

  #onChange(member: MemberView): void {
    const { node, status, metadata } = member;
    const isUp = status === 'alive' || status === 'suspect';
    if (this.#members.isDowned(member)) return isUp ? this.#partitions.tellIfDowned(node) : undefined;
    try {
      if (isUp && node !== this.#host.node) this.#learn(node, metadata);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.#host.note(error.message, error.code);
    }
    this.#apply(node, this.#members.take(member));
  }

  #learn(node: string, metadata: Metadata): void {
    if (metadata.url !== undefined) this.#host.transport?.learn?.(node, metadata.url, startsOf(metadata));
  }

  #onRefusal({ code, text: given }: { readonly code: string; readonly text: string }): void {
    const { node, post, warn } = this.#host;
    const duplicate = code === 'SEEDS_UNREACHABLE' && post.isDuplicate ? duplicateHandshakeError(node) : undefined;
    if (duplicate) warn(duplicate.code, duplicate.message);
    const text = duplicate?.message ?? given;
    this.#refusal = new SynodError(code, text, { definite: false });
    this.#host.note(text, code);
    this.events$.next({ type: 'refused', code, text });
  }

  #apply(node: string, { events, ended }: MembershipChange): void {
    if (ended !== undefined) {
      this.#host.nodeEnded(node, ended);
      if (!this.#members.has(node)) {
        const { seedUrls } = this.#options.membership;
        this.#host.transport?.release?.(node, Object.hasOwn(seedUrls, node) ? seedUrls[node] : undefined);
        this.#askGossip({ type: 'gossip.forget', node } satisfies GossipRequest);
      }
    }
    if (ended !== undefined || events.some(({ type }) => type === 'joined')) this.#facts.membershipChanged(node);
    for (const event of events) this.events$.next(event);
    this.#partitions.update(node, events);
  }

  #metadata(published: Metadata): Metadata {
    const url = this.#host.transport?.url;
    return { ...(url === undefined ? {} : { url }), ...published, [METADATA_KEYS.life]: this.#host.incarnationId };
  }

  #describe(metadata: Metadata): void {
    this.events$.next(this.#members.describe(metadata));
    this.#askMember({ type: 'member.describe', metadata });
  }

  #down(why: string): void {
    if (this.#closed || this.#leaving) return;
    this.#leaving = true;
    this.#partitions.close();
    this.#departed.settle();
    const error = errors.clusterDownedError(this.#host.node, why);
    this.#host.note(error.message, error.code);
    this.events$.next({ type: 'downed', code: error.code, text: error.message });
    const { onDown } = this.#options.splitBrain ?? {};
    if (!onDown) return this.#host.fail(error);
    // The membership actor would keep admitting nodes, to a cluster that no longer exists.
    this.#host.stop(this.#options.membership.member.name);
    onDown(error);
  }

  #sendControl(node: string, message: ControlMessage): void {
    this.#host.send(address(SYSTEM_ACTOR, node), message);
  }

  #askMember(request: MembershipRequest): void {
    this.#ask(this.#options.membership.member, request);
  }

  #askGossip(request: GossipRequest): void {
    this.#ask(this.#options.membership.gossip, request);
  }

  #ask({ name }: ServiceRecipe, request: Message): void {
    if (!this.#closed && this.#host.isAlive(name)) this.#host.send(address(name, this.#host.node), request);
  }
}
