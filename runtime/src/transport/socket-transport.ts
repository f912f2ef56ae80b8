import { assert, type Envelope, isSynodError, nodeOf, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { DropReason } from '@synod/protocol/internal/trace';
import { BATCH_OVERHEAD, type DialFields, encodeEnvelope, type Hello } from './codec.ts';
import { Connection, type ConnectionEvents } from './connection.ts';
import { deliveryOf } from './delivery.ts';
import { type ConnectionEnd, isRefusal, nodeStoppedError, RENEWED_CODE, tooFastError } from './endings.ts';
import { Gateways } from './gateways.ts';
import {
  choosesConnection,
  duplicateHandshakeError,
  isElsewhere,
  isFrameFault,
  refuseHello,
  replyWithClusterId,
} from './handshake.ts';
import { OWNER, type OwnedEvents } from './owner.ts';
import { Peer, type PeerHost } from './peer.ts';
import { PeerTable } from './peer-table.ts';
import { RateCounter } from './rate.ts';
import type { TransportSettings } from './settings.ts';
import type { Socket } from './socket.ts';
import type { SocketProvider, SocketProviderEvents } from './socket-provider.ts';
import { countRefusal, createCounters, type TransportCounters, type TransportStats } from './stats.ts';
import type { Transport, TransportEvents } from './transport.ts';

/** The base of all socket transports: manages peers, their connections and the handshake. */
export class SocketTransport implements Transport, PeerHost, ConnectionEvents, SocketProviderEvents {
  readonly settings: TransportSettings;
  readonly counters: TransportCounters = createCounters();
  readonly #peers: PeerTable;
  /** All connections with an open socket. */
  protected readonly connections = new Set<Connection>();
  /** Incoming connections and call-backs that are not yet established, oldest first. */
  protected readonly handshaking = new Set<Connection>();
  readonly #provider: SocketProvider;
  readonly #messages: RateCounter;
  /** The connections that have only asked for the id of the cluster. Their end is no refusal. */
  readonly #toldClusterId = new WeakSet<Connection>();
  readonly #gateways: Gateways;
  #self: string | undefined;
  #sink: OwnedEvents | undefined;
  #stopping: Promise<void> | undefined;

  constructor(settings: TransportSettings, provider: SocketProvider) {
    this.settings = settings;
    this.#peers = new PeerTable((node) => new Peer(node, this), settings.maxPeers);
    this.#provider = provider;
    this.#messages = new RateCounter(settings.clock);
    const { clock, directory, hasToken } = settings;
    this.#gateways = new Gateways({
      self: () => this.self,
      clock,
      members: () => directory.members().filter((node) => node !== this.self),
      isMember: (node) => node !== this.self && directory.takenAt(node) !== undefined,
      reaches: (node) => this.#reaches(node),
      isPage: (node) => {
        const connection = this.connectionTo(node);
        return connection !== undefined && this.isVisitor(connection);
      },
      isServer: (node) => hasToken && this.connectionTo(node)?.dialled !== undefined,
      allows: (envelope) => this.#sink?.[OWNER]?.allows(envelope) === true,
      sendTo: (node, envelope) => this.#sendTo(node, envelope),
    });
  }

  get self(): string {
    assert(this.#self !== undefined, 'the transport was not started');
    return this.#self;
  }

  stats(): TransportStats {
    return { ...this.counters, dropped: { ...this.counters.dropped }, refusals: { ...this.counters.refusals } };
  }

  async start(node: string, events: TransportEvents): Promise<void> {
    assert(isName(node), `"${node}" cannot name a node`);
    assert(this.#self === undefined && !this.#stopping, 'a transport starts once');
    this.#self = node;
    this.#sink = events;
    this.#sink[OWNER]?.learn({ maxBytes: this.#maxBytes, isPage: (other) => this.#isPage(other) });
    await this.#provider.start?.(node, (socket) => this.#accept(socket), this);
    if (this.#stopping) return;
    for (const peer of this.settings.directory.kept) if (peer !== node) this.#peers.remember(peer).connect();
  }

  send(envelope: Envelope): void {
    const node = nodeOf(envelope.to);
    assert(node !== this.self, 'a transport carries to other nodes only');
    if (this.#stopping) return this.drop('stopped', envelope, 'NODE_STOPPED: This node has stopped; start it again.');
    const way = this.#reaches(node) ? 'unknown' : this.#gateways.send(node, envelope);
    if (way === 'unknown') this.#sendTo(node, envelope);
    else if (way === 'searching')
      this.drop('unreachable', envelope, `PEER_GONE: No member has passed on a message of ${node}.`);
  }

  #reaches(node: string): boolean {
    return this.connectionTo(node) !== undefined || this.settings.directory.knows(node);
  }

  #isPage(node: string): boolean {
    if (this.settings.directory.takenAt(node) !== undefined) return false;
    return this.#peers.get(node)?.isVisitor === true || (!this.#reaches(node) && this.#gateways.has(node));
  }

  get #maxBytes(): number {
    const { maxFrameBytes, queue } = this.settings;
    return Math.min(maxFrameBytes - BATCH_OVERHEAD, queue.maxBytes);
  }

  #sendTo(node: string, envelope: Envelope): void {
    const peer =
      this.#peers.get(node) ?? (this.settings.directory.knows(node) ? this.#peers.remember(node) : undefined);
    if (!peer) {
      const text = `PEER_UNKNOWN: ${node} is not connected, and its address is unknown; add it to the peers.`;
      deliveryOf(envelope)?.held();
      return this.drop('unreachable', envelope, text);
    }
    const bytes = this.#encode(envelope);
    if (bytes) peer.send({ envelope, bytes });
  }

  learn(node: string, url: string): void {
    if (this.settings.directory.learn(node, url)) this.#peers.get(node)?.moved();
  }

  release(node: string, seedUrl?: string): void {
    this.settings.directory.release(node, seedUrl);
  }

  forget(node: string): void {
    this.settings.directory.forget(node);
  }

  releaseOf(node: string): string | undefined {
    return this.connectionTo(node)?.hello?.release;
  }

  /** The nodes that are connected. */
  protected connected(): readonly string[] {
    return [...this.#peers.all()].filter(({ current }) => current).map(({ node }) => node);
  }

  protected connectionTo(node: string): Connection | undefined {
    return this.#peers.get(node)?.current;
  }

  /** Whether a connection has shown a valid token. */
  protected isVisitor(_connection: Connection): boolean {
    return false;
  }

  /** Called when a peer connects or disconnects. */
  protected changed(): void {}

  protected connect(node: string): void {
    if (!this.#stopping && this.#peers.hasCapacityFor(node)) this.#peers.remember(node).connect();
  }

  /** Immediately dials all peers that are waiting to retry. */
  protected retry(): void {
    for (const peer of this.#peers.all()) peer.moved();
  }

  /** Makes all peers authenticate again. */
  protected renew(): void {
    for (const connection of this.connections) connection.renew();
    this.retry();
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  // Called by peers, and by the socket provider.

  dial(node: string, url: string, fields?: DialFields): Connection {
    return this.#connection(this.#provider.dial(node, url), node, fields);
  }

  drop(reason: DropReason, envelope: Envelope | undefined, detail: string): void {
    this.counters.dropped[reason] = (this.counters.dropped[reason] ?? 0) + 1;
    this.#sink?.drop(reason, envelope, detail);
  }

  note(text: string, code: string): void {
    this.#sink?.note(text, code);
  }

  refused({ code, message }: Pick<SynodError, 'code' | 'message'>, address: string | undefined): void {
    if (this.#stopping) return;
    countRefusal(this.counters, code);
    this.note(`A connection${address ? ` from ${address}` : ''} was refused: ${message}`, code);
  }

  remove(peer: Peer): void {
    this.#peers.forget(peer.node);
  }

  // Called by connections.

  hello(connection: Connection, hello: Hello): void {
    const checking = connection.dialled === undefined && this.#provider.refusalOf?.(connection.socket, hello);
    if (!checking) return this.#greeted(connection, hello);
    void checking.then((refusal) => {
      if (connection.phase !== 'checking') return;
      if (refusal) connection.close(refusal);
      else this.#greeted(connection, hello);
    });
  }

  welcome(connection: Connection): void {
    const { peer, phase } = connection;
    if (peer === undefined || phase !== 'waiting' || choosesConnection(this.self, peer)) {
      const text = 'Received an unexpected welcome; check the program that sent it.';
      return connection.close(new SynodError('HANDSHAKE_REPEATED', text));
    }
    if (this.#isTaken(connection, peer)) return;
    this.#adopt(connection, peer);
  }

  batch(connection: Connection, envelopes: readonly Envelope[]): void {
    this.counters.framesReceived++;
    this.#peerOf(connection)?.active();
    const forged = envelopes.find(
      ({ from, to, via }) => via === undefined && (nodeOf(from) !== connection.peer || nodeOf(to) !== this.self),
    );
    if (forged) {
      const text = `Received a frame from ${connection.peer} with a message from ${forged.from} to ${forged.to}; check the program that sent it.`;
      return connection.close(new SynodError('FRAME_FORGED', text));
    }
    const { peer = '' } = connection;
    const { messagesPerSecond } = this.settings;
    const limit = typeof messagesPerSecond === 'number' ? messagesPerSecond : messagesPerSecond(peer);
    if (this.#messages.add(peer, envelopes.length) > limit) return connection.close(tooFastError(peer, limit));
    for (const envelope of envelopes) {
      if (this.#stopping) {
        this.drop('stopped', envelope, 'NODE_STOPPED: The message arrived while this node was stopping.');
        continue;
      }
      if (envelope.via !== undefined && !this.#gateways.receive(peer, envelope)) continue;
      this.counters.received++;
      this.#sink?.receive(envelope);
    }
  }

  reading(connection: Connection): void {
    this.#peerOf(connection)?.active();
  }

  writable(connection: Connection): void {
    this.#peerOf(connection)?.pump();
  }

  confirmed(connection: Connection): void {
    this.#peerOf(connection)?.reached();
    this.#peers.check();
  }

  closed(connection: Connection, ending: ConnectionEnd): void {
    this.handshaking.delete(connection);
    const { code, text, byPeer, wasOpen } = ending;
    const who = connection.peer ?? connection.dialled;
    if (!wasOpen && code !== RENEWED_CODE) this.counters.refused++;
    if (!byPeer && isFrameFault(code)) {
      countRefusal(this.counters, code);
      this.drop('invalid-frame', undefined, `${code}: ${text} It came from ${who ?? 'a stranger'}.`);
    } else if (!wasOpen && !byPeer && connection.dialled === undefined && code !== RENEWED_CODE) {
      if (!this.#toldClusterId.has(connection)) this.refused({ code, message: text }, connection.socket.address);
    } else if (!byPeer && isRefusal(code)) countRefusal(this.counters, code);
    if (who !== undefined) this.#peers.get(connection.dialled ?? who)?.ended(connection, ending);
    if (wasOpen) this.changed();
    this.#peers.check();
  }

  #greeted(connection: Connection, hello: Hello): void {
    const { cluster, clusterName, maxPeers, directory } = this.settings;
    const takenAt = directory.takenAt(hello.node);
    if (connection.dialled === undefined && hello.cluster === clusterName) {
      if (isElsewhere(hello, takenAt)) return connection.close(duplicateHandshakeError(hello.node));
      this.#toldClusterId.add(connection);
      return replyWithClusterId(connection, hello);
    }
    const refusal = refuseHello(hello, { self: this.self, cluster, dialled: connection.dialled, takenAt });
    if (refusal) return connection.close(refusal);
    if (this.#isTaken(connection, hello.node)) return;
    if (!this.#peers.hasCapacityFor(hello.node)) {
      const text = `This node already has ${maxPeers} peers, which is its limit; raise maxPeers.`;
      return connection.close(new SynodError('HANDSHAKE_BUSY', text));
    }
    const welcome = choosesConnection(this.self, hello.node);
    connection.accept(welcome);
    if (welcome) this.#adopt(connection, hello.node);
  }

  #encode(envelope: Envelope): Uint8Array | undefined {
    try {
      return encodeEnvelope(envelope, this.#maxBytes);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      const reason = error.code === 'FRAME_TOO_LARGE' ? 'too-large' : 'not-serialisable';
      this.drop(reason, envelope, `${error.code}: ${error.message}`);
      return undefined;
    }
  }

  #peerOf(connection: Connection): Peer | undefined {
    const peer = connection.peer === undefined ? undefined : this.#peers.get(connection.peer);
    return peer?.current === connection ? peer : undefined;
  }

  #accept(socket: Socket): void {
    const connection = this.#connection(socket, undefined);
    if (this.#stopping) return connection.close(nodeStoppedError());
    this.limitHandshakes(connection);
  }

  /** Counts a connection toward `maxPendingHandshakes` until it is established. */
  protected limitHandshakes(connection: Connection): void {
    this.handshaking.add(connection);
    const [oldest] = this.handshaking;
    if (this.handshaking.size <= this.settings.maxPendingHandshakes || !oldest) return;
    const text =
      'Too many incoming connections are waiting for a handshake, so the oldest was closed; raise maxPendingHandshakes if they are legitimate.';
    oldest.close(new SynodError('HANDSHAKE_BUSY', text));
  }

  #connection(socket: Socket, dialled: string | undefined, fields?: DialFields): Connection {
    const { self, settings } = this;
    const options = { settings, node: self, url: settings.directory.takenAt(self), fields };
    const connection = new Connection(socket, dialled, options, this);
    this.connections.add(connection);
    void connection.gone.then(() => this.connections.delete(connection));
    return connection;
  }

  /** If the peer is already connected, refuses the second connection and checks whether the first is still alive. */
  #isTaken(connection: Connection, node: string): boolean {
    const current = this.connectionTo(node);
    if (!current) return false;
    const text = `${node} is already connected. If two nodes have the same name, rename one. If the node was restarted, it can connect again soon.`;
    connection.close(new SynodError('HANDSHAKE_DUPLICATE', text));
    current.probe();
    return true;
  }

  #adopt(connection: Connection, node: string): void {
    this.handshaking.delete(connection);
    const peer = this.#peers.remember(node);
    peer.isVisitor = this.isVisitor(connection);
    peer.adopt(connection);
    this.changed();
  }

  async #stop(): Promise<void> {
    this.#provider.close?.();
    for (const peer of this.#peers.all()) peer.quiesce();
    for (const connection of this.connections) if (connection.phase !== 'open') connection.close(nodeStoppedError());
    await this.#peers.settle(this.settings.clock, this.settings.drainMs);
    for (const connection of this.connections) connection.close(nodeStoppedError());
    for (const peer of this.#peers.all()) peer.finish();
    await Promise.all([...this.connections].map((connection) => connection.gone));
    await this.#provider.destroy?.();
  }
}
