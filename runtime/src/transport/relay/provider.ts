import { SynodError } from '@synod/protocol';
import type { Hello } from '../codec.ts';
import type { TransportSettings } from '../settings.ts';
import type { Socket } from '../socket.ts';
import type { SocketProvider } from '../socket-provider.ts';
import type { StorageStanding } from '../standing.ts';
import type { OutgoingPayload, RelayPayload } from './payloads.ts';
import { RelaySocket } from './socket.ts';

/** The callbacks from a relay's provider to its transport. */
export interface RelayEvents {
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
 * Sockets through a relay: a server that carries payloads to a node by its name, in order and at most once.
 * A subclass connects to the server, claims the node's name, and posts `here` to the other nodes.
 */
export abstract class RelayProvider implements SocketProvider {
  protected readonly settings: TransportSettings;
  protected readonly events: RelayEvents;
  protected node = '';
  /** This incarnation's id. It starts with the time, so that the older of two claimants of a name sorts first. */
  protected life = `${Date.now().toString(36)}-${crypto.randomUUID().replaceAll('-', '').slice(-16)}`;
  readonly #relay: string;
  readonly #sockets = new Map<string, RelaySocket>();
  #dialled = 0;
  #accept: (socket: Socket) => void = () => {};

  /** `relay` names the kind of server in messages. */
  constructor(relay: string, settings: TransportSettings, events: RelayEvents) {
    this.#relay = relay;
    this.settings = settings;
    this.events = events;
  }

  /** Resolves when the node has its name. */
  protected abstract join(): Promise<void>;
  /** Drops the payload while the node does not have its name. */
  protected abstract post(to: string, post: OutgoingPayload): void;
  /** How much of a frame fits in one payload. */
  protected abstract partBytes(): number;

  start(node: string, accept: (socket: Socket) => void): Promise<void> {
    this.node = node;
    this.#accept = accept;
    return this.join();
  }

  dial(node: string): Socket {
    const socket = this.#socket(node, `${this.life}-${++this.#dialled}`, undefined);
    this.post(node, { kind: 'dial', link: socket.link });
    return socket;
  }

  /** Refuses a hello whose name differs from the sender's. The server may authorise senders, but not payloads. */
  refusalOf(socket: Socket, { node }: Hello): Promise<SynodError> | undefined {
    const { node: sender } = socket as RelaySocket;
    if (node === sender) return undefined;
    const text = `${sender} calls itself ${node}; check the program that sends as ${sender} through ${this.#relay}.`;
    return Promise.resolve(new SynodError('HANDSHAKE_NAME', text));
  }

  /** Call it when the node has its name, and has posted `here`. */
  protected arrived(): void {
    for (const { node, link } of this.#sockets.values()) this.post(node, { kind: 'dial', link });
    this.events.reachable();
  }

  /** Closes the open sockets. The others dial again after `arrived`. */
  protected lose(why: string): void {
    for (const socket of [...this.#sockets.values()]) if (socket.life !== undefined) socket.lose(why);
  }

  protected takenError(): SynodError {
    const text = `Another process on this ${this.#relay} server is the node ${this.node} of the cluster ${this.settings.cluster}; stop it, or give this node another name.`;
    return new SynodError('NODE_TAKEN', text);
  }

  /** The error of a start, if another process has the name. `lineage` is that of its storage. */
  protected refusalBy(lineage: string | undefined): SynodError {
    const standing = this.events.standing();
    return standing?.mayBeCopy && standing.lineage === lineage ? standing.refuse() : this.takenError();
  }

  protected fromPeer(from: string, post: RelayPayload): void {
    if (post.kind === 'storage' || post.kind === 'claim' || post.kind === 'taken') return;
    if (post.kind === 'here') return this.#cameBack(from);
    const socket = this.#sockets.get(`${from} ${post.link}`);
    if (post.kind !== 'dial') return post.to === this.life ? socket?.receive(post) : undefined;
    if (socket) return;
    this.post(from, { kind: 'open', to: post.life, link: post.link });
    this.#accept(this.#socket(from, post.link, post.life));
  }

  #cameBack(node: string): void {
    for (const socket of [...this.#sockets.values()].filter((each) => each.node === node)) {
      if (socket.life === undefined) this.post(node, { kind: 'dial', link: socket.link });
      else socket.lose(`the other side has a new connection to the ${this.#relay} server`);
    }
    this.events.reachable();
  }

  #socket(node: string, link: string, life: string | undefined): RelaySocket {
    // The key includes the node, so that no node can write to another node's sockets.
    const key = `${node} ${link}`;
    const socket = new RelaySocket(link, node, life, {
      relay: this.#relay,
      maxFrameBytes: this.settings.maxFrameBytes,
      partBytes: () => this.partBytes(),
      post: (post) => this.post(node, post),
      gone: () => void (this.#sockets.get(key) === socket && this.#sockets.delete(key)),
    });
    this.#sockets.set(key, socket);
    return socket;
  }
}
