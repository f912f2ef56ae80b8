import { randomBytes } from 'node:crypto';
import type { Msg, NatsConnection } from '@nats-io/transport-node';
import { isSynodError, SynodError } from '@synod/protocol';
import {
  type Hello,
  packValue,
  type Socket,
  type SocketProvider,
  type StorageStanding,
  type TransportSettings,
} from '@synod/runtime/internal/wire';
import { connectToNats, flushAndClose, maxPartBytes, natsError } from '../connect.ts';
import type { NatsOptions } from '../options.ts';
import {
  BROADCAST_RECEIVER,
  decodeNatsPayload,
  type NatsPayload,
  nodeSubject,
  type OutgoingPayload,
  senderOfSubject,
} from './payloads.ts';
import { NatsSocket } from './socket.ts';

/** How long a node waits for an objection to its name, if somebody else subscribes to its subject. */
const CLAIM_MS = 2_000;

/** The status with which the server says that nobody subscribes to a subject. */
const NO_RESPONDERS = 503;

interface NatsLineEvents {
  /** Undefined for a transport without a system. */
  standing(): StorageStanding | undefined;
  /** A node, this one or another, can be reached again. */
  reachable(): void;
  /** Another process has this node's name. */
  taken(error: SynodError): void;
  unreadable(error: SynodError, from: string | undefined): void;
  note(text: string, code: string): void;
}

/**
 * Sockets between the nodes on a NATS server. On each connection to the server, a node claims its name. If no node
 * objects, it announces itself. Its peers then drop their old sockets to it, and dial again if they have messages.
 */
export class NatsSocketProvider implements SocketProvider {
  readonly #options: NatsOptions;
  readonly #settings: TransportSettings;
  readonly #events: NatsLineEvents;
  /**
   * This incarnation's id. It starts with the time, so that the older of two claimants of a name sorts first.
   * `start` appends the lineage of the storage, because payloads of older nodes have no field for that.
   */
  #incarnation = `${Date.now().toString(36)}-${randomBytes(8).toString('hex')}`;
  readonly #sockets = new Map<string, NatsSocket>();
  #connection: NatsConnection | undefined;
  #state: 'away' | 'claiming' | 'here' | 'closed' = 'away';
  #node = '';
  #dialled = 0;
  #accept: (socket: Socket) => void = () => {};
  #cancelClaim: (() => void) | undefined;
  /** Settles the promise of `start`. */
  #started: ((error?: SynodError) => void) | undefined;
  /** The last error that was logged. Each attempt to reconnect may repeat it. */
  #noted: string | undefined;

  constructor(options: NatsOptions, settings: TransportSettings, events: NatsLineEvents) {
    this.#options = options;
    this.#settings = settings;
    this.#events = events;
  }

  async start(node: string, accept: (socket: Socket) => void): Promise<void> {
    const { cluster } = this.#settings;
    this.#node = node;
    this.#accept = accept;
    this.#incarnation += `-${this.#events.standing()?.lineage ?? ''}`;
    // With `noEcho`, the claim of a free node name has no subscriber, so the server replies "no responders" at once.
    const connection = await connectToNats(this.#options, { name: `synod ${cluster} ${node}`, noEcho: true });
    if (this.#state === 'closed') return connection.close();
    this.#connection = connection;
    const error = await new Promise<SynodError | undefined>((resolve) => {
      this.#started = resolve;
      void this.#watch(connection);
      for (const to of [node, BROADCAST_RECEIVER]) {
        connection.subscribe(nodeSubject(cluster, '*', to), {
          callback: (failure, message) => (failure ? this.#trouble(failure) : this.#receive(message)),
        });
      }
      this.#claim();
    });
    this.#started = undefined;
    if (!error) return;
    await this.destroy();
    throw error;
  }

  dial(node: string): Socket {
    const socket = this.#socket(node, `${this.#incarnation}-${++this.#dialled}`, undefined);
    if (this.#state === 'here') this.#post(node, { kind: 'dial', link: socket.link });
    return socket;
  }

  /**
   * Refuses a hello whose node name differs from the sender in the subject. The server authorises only subjects, not
   * payloads.
   */
  refusalOf(socket: Socket, { node }: Hello): Promise<SynodError> | undefined {
    const { node: sender } = socket as NatsSocket;
    if (node === sender) return undefined;
    const text = `${sender} calls itself ${node}; check the program that uses the NATS subjects of ${sender}.`;
    return Promise.resolve(new SynodError('HANDSHAKE_NAME', text));
  }

  async destroy(): Promise<void> {
    const connection = this.#connection;
    const waitMs = this.#state === 'away' ? 0 : this.#settings.drainMs;
    this.#connection = undefined;
    this.#enter('closed');
    this.#started?.();
    if (connection) await flushAndClose(connection, waitMs);
  }

  async #watch(connection: NatsConnection): Promise<void> {
    for await (const status of connection.status()) {
      if (this.#state === 'closed') continue;
      if (status.type === 'error') this.#trouble(status.error);
      if (status.type === 'disconnect' && this.#state !== 'away') {
        this.#enter('away');
        this.#trouble(new Error('the connection broke'));
        for (const socket of [...this.#sockets.values()])
          if (socket.life !== undefined) socket.lose('the NATS server is away');
      }
      // The client emits `disconnect` and `reconnect` for each attempt that a server refuses.
      if (status.type === 'reconnect' && this.#state === 'away') {
        this.#noted = undefined;
        this.#events.note(`Connected to the NATS server at ${status.server} again.`, 'NATS_RECONNECTED');
        this.#claim();
      }
    }
  }

  #trouble(cause: Error): void {
    const error = natsError(cause, [this.#options.servers].flat().join(', '));
    if (this.#started) return this.#started(error);
    if (error.message !== this.#noted) this.#events.note(error.message, error.code);
    this.#noted = error.message;
  }

  #enter(state: 'away' | 'claiming' | 'here' | 'closed'): void {
    this.#cancelClaim?.();
    this.#state = state;
  }

  #claim(): void {
    this.#enter('claiming');
    const timer = this.#settings.clock.setTimer(() => this.#arrive(), CLAIM_MS);
    this.#cancelClaim = () => timer.cancel();
    this.#post(this.#node, { kind: 'claim' });
  }

  #arrive(): void {
    if (this.#state !== 'claiming') return;
    this.#enter('here');
    this.#post(BROADCAST_RECEIVER, { kind: 'here' });
    for (const { node, link } of this.#sockets.values()) this.#post(node, { kind: 'dial', link });
    this.#started?.();
    this.#events.reachable();
  }

  /** `life` is the incarnation id of the process that has the name. */
  #yieldName(life: string): void {
    const text = `Another process on this NATS server is the node ${this.#node} of the cluster ${this.#settings.cluster}; stop it, or give this node another name.`;
    const error = new SynodError('NODE_TAKEN', text);
    this.#cancelClaim?.();
    const standing = this.#events.standing();
    const isCopy = standing?.mayBeCopy && standing.hasLineage(life.split('-')[2]);
    if (this.#started) this.#started(isCopy ? standing.refuse() : error);
    else this.#events.taken(error);
  }

  #receive(message: Msg): void {
    if (this.#state === 'closed') return;
    const from = senderOfSubject(message.subject);
    if (from === this.#node && message.data.length === 0 && message.headers?.code === NO_RESPONDERS)
      return this.#arrive();
    let post: NatsPayload;
    try {
      post = decodeNatsPayload(message.data);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      return this.#events.unreadable(error, from);
    }
    if (from === this.#node) this.#fromNamesake(post);
    else if (from !== undefined && this.#state === 'here') this.#fromPeer(from, post);
  }

  #fromNamesake(post: NatsPayload): void {
    if (post.kind === 'taken' && post.to === this.#incarnation) this.#yieldName(post.life);
    if (post.kind !== 'claim') return;
    if (this.#state === 'claiming' && post.life < this.#incarnation) this.#yieldName(post.life);
    else this.#post(this.#node, { kind: 'taken', to: post.life });
  }

  #fromPeer(from: string, post: NatsPayload): void {
    if (post.kind === 'claim' || post.kind === 'taken') return;
    if (post.kind === 'here') return this.#cameBack(from);
    const socket = this.#sockets.get(`${from} ${post.link}`);
    if (post.kind !== 'dial') return post.to === this.#incarnation ? socket?.receive(post) : undefined;
    if (socket) return;
    this.#post(from, { kind: 'open', to: post.life, link: post.link });
    this.#accept(this.#socket(from, post.link, post.life));
  }

  #cameBack(node: string): void {
    for (const socket of [...this.#sockets.values()].filter((each) => each.node === node)) {
      if (socket.life === undefined) this.#post(node, { kind: 'dial', link: socket.link });
      else socket.lose('the other side has a new connection to the NATS server');
    }
    this.#events.reachable();
  }

  #socket(node: string, link: string, life: string | undefined): NatsSocket {
    // The key includes the node, so that no node can write to another node's sockets.
    const key = `${node} ${link}`;
    const socket = new NatsSocket(link, node, life, {
      maxFrameBytes: this.#settings.maxFrameBytes,
      partBytes: () => maxPartBytes(this.#connection),
      post: (post) => this.#post(node, post),
      gone: () => void (this.#sockets.get(key) === socket && this.#sockets.delete(key)),
    });
    this.#sockets.set(key, socket);
    return socket;
  }

  #post(to: string, post: OutgoingPayload): void {
    if (this.#state === 'away') return;
    const subject = nodeSubject(this.#settings.cluster, this.#node, to);
    const options = post.kind === 'claim' ? { reply: subject } : {};
    try {
      this.#connection?.publish(subject, packValue({ ...post, life: this.#incarnation }), options);
    } catch (error) {
      // The receiver notices the gap, and the messages count as lost.
      this.#trouble(error as Error);
    }
  }
}
