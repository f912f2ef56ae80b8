import type { Clock } from '@synod/runtime';
import { Link, type LinkQuality } from './link.ts';
import type { VirtualProcess } from './process.ts';
import { SimulatedSocket, type SocketOwner } from './socket.ts';

/** The time after which TCP repeats an unanswered SYN. It doubles with each attempt. */
const SYN_MS = 1_000;

/** The machine of a node. It outlasts the node's processes. */
interface Host {
  /** Increases when the node moves to another address. */
  generation: number;
  /** The links to other nodes. */
  readonly links: Map<string, Link>;
  /** The latest process. Undefined while the machine is off. */
  endpoint?: Endpoint | undefined;
}

/** The access of one process to the network. */
export interface Endpoint extends SocketOwner {
  readonly url: string;
  /** Receives incoming sockets. Without a listener, connections are refused. */
  listener: ((socket: SimulatedSocket) => void) | undefined;
  dial(url: string): SimulatedSocket;
}

/** Machines with addresses, and a link in each direction between any two. The network opens no real socket. */
export class SimulatedNetwork {
  /** These functions see each frame when a process passes it to its socket. */
  readonly taps = new Set<(frame: Buffer) => void>();
  /** Nodes whose own connection is worse than the default. */
  readonly qualities = new Map<string, LinkQuality>();
  readonly #time: Clock;
  readonly #quality: LinkQuality;
  readonly #hosts = new Map<string, Host>();
  readonly #cuts = new Set<(from: string, to: string) => boolean>();

  constructor(time: Clock, quality: LinkQuality) {
    this.#time = time;
    this.#quality = quality;
  }

  /** The URL with the node's current address. It leads nowhere once the node has moved. */
  addressOf(node: string): string | undefined {
    const host = this.#hosts.get(node);
    return host && `ws://${node}.at${host.generation}.invalid/synod`;
  }

  /** The URL with the node's host name, which follows it to each new address. */
  hostNameOf(node: string): string {
    return `ws://${node}.invalid`;
  }

  /** Gives a stopped node a new address. */
  move(node: string): void {
    this.#host(node).generation++;
  }

  /** Removes the machine of a node that never returns. */
  remove(node: string): void {
    this.#hosts.delete(node);
    this.qualities.delete(node);
    for (const { links } of this.#hosts.values()) links.delete(node);
  }

  /** The lowest bandwidth and the longest round trip among `nodes`. */
  worstOf(nodes: readonly string[]): LinkQuality {
    let { megabits, roundTripMs } = this.#quality;
    for (const node of nodes) {
      const own = this.qualities.get(node);
      if (!own) continue;
      megabits = Math.min(megabits, own.megabits);
      roundTripMs = Math.max(roundTripMs, own.roundTripMs);
    }
    return { megabits, roundTripMs };
  }

  link(from: string, to: string): Link {
    const { links } = this.#host(from);
    let link = links.get(to);
    if (!link) {
      link = new Link(this.#time, () => this.worstOf([from, to]));
      link.cuts = [...this.#cuts].filter((isCut) => isCut(from, to)).length;
      links.set(to, link);
    }
    return link;
  }

  /** Cuts the links that `isCut` selects. Returns the function that repairs them. */
  cut(isCut: (from: string, to: string) => boolean): () => void {
    const count = (change: number) => {
      for (const [from, { links }] of this.#hosts)
        for (const [to, link] of links) if (isCut(from, to)) link.cuts += change;
    };
    this.#cuts.add(isCut);
    count(1);
    return () => void (this.#cuts.delete(isCut) && count(-1));
  }

  /** The open sockets of a node. */
  socketsOf(node: string): SimulatedSocket[] {
    return [...(this.#hosts.get(node)?.endpoint?.sockets ?? [])];
  }

  attach(node: string, process: VirtualProcess): Endpoint {
    const host = this.#host(node);
    const endpoint: Endpoint = {
      process,
      url: this.addressOf(node) as string,
      sockets: new Set(),
      listener: undefined,
      accept: (socket) => (endpoint.listener ? endpoint.listener(socket) : socket.terminate()),
      sent: (frame) => {
        for (const tap of this.taps) tap(frame as Buffer);
      },
      dial: (url) => this.#dial(node, endpoint, url),
    };
    host.endpoint = endpoint;
    return endpoint;
  }

  /** Ends the sockets of a node's process. The kernel tells the other ends, unless the machine has lost power. */
  detach(node: string, hasPower: boolean): void {
    const host = this.#host(node);
    for (const socket of this.socketsOf(node)) {
      if (!hasPower) socket.mute();
      socket.terminate();
    }
    if (host.endpoint) host.endpoint.listener = undefined;
    if (!hasPower) host.endpoint = undefined;
  }

  #dial(from: string, near: Endpoint, url: string): SimulatedSocket {
    const [to = '', address] = new URL(url).hostname.split('.');
    const socket = new SimulatedSocket(near, to);
    const { roundTripMs } = this.worstOf([from, to]);
    const attempt = (retryMs: number) => {
      if (socket.isClosed) return;
      const host = this.#hosts.get(to);
      const far = address === 'invalid' || address === `at${host?.generation}` ? host?.endpoint : undefined;
      if (!far || this.link(from, to).cuts + this.link(to, from).cuts > 0)
        this.#time.setTimer(() => attempt(2 * retryMs), retryMs);
      else if (!far.listener) socket.fail('connect ECONNREFUSED');
      else socket.connect(this.#time, new SimulatedSocket(far, from), this.link(from, to), this.link(to, from));
    };
    this.#time.setTimer(() => attempt(SYN_MS), roundTripMs);
    return socket;
  }

  #host(node: string): Host {
    const host = this.#hosts.get(node) ?? { generation: 1, links: new Map() };
    this.#hosts.set(node, host);
    return host;
  }
}
