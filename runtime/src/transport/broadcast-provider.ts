import { assert, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { Clock } from '../clock.ts';
import { oneOf } from '../one-of.ts';
import type { Socket, SocketEvents } from './socket.ts';
import type { SocketProvider } from './socket-provider.ts';

/** How long a node waits for another tab to say that its name is taken. */
const CLAIM_MS = 100;

const name = v.custom<string>((value) => typeof value === 'string' && isName(value));
const frame = v.custom<Uint8Array>((value) => isBytes(value));
const sender = { from: name, life: v.string() };
const receiver = { to: v.string(), link: v.string() };
const bare = <const K extends string>(kind: K) => v.object({ kind: v.literal(kind), ...sender });
const linked = <const K extends string>(kind: K) => v.object({ kind: v.literal(kind), ...sender, ...receiver });

/**
 * The messages on the channel, which every tab receives. `to` is a node name in `dial`, and otherwise an incarnation
 * id.
 */
const schema = oneOf('kind', [
  bare('claim'),
  bare('here'),
  bare('left'),
  v.object({ kind: v.literal('taken'), ...sender, to: v.string() }),
  linked('dial'),
  linked('open'),
  v.object({ kind: v.literal('frame'), ...sender, ...receiver, frame }),
  v.object({ kind: v.literal('close'), ...sender, ...receiver, number: v.number() }),
]);

type Post = v.InferOutput<typeof schema>;
type Unsigned = Post extends infer Each ? (Each extends Post ? Omit<Each, keyof typeof sender> : never) : never;

interface BroadcastEvents {
  /** A node has appeared or reappeared. */
  here(node: string): void;
  /** An older tab has this node's name. */
  taken(error: SynodError): void;
}

/** Provides sockets between the tabs of a browser, or the threads of a process, over one BroadcastChannel. */
export class BroadcastProvider implements SocketProvider {
  readonly #channelName: string;
  readonly #clock: Clock;
  readonly #events: BroadcastEvents;
  readonly #incarnationId = crypto.getRandomValues(new Uint32Array(2)).join('-');
  readonly #links = new Map<string, BroadcastSocket>();
  #dialled = 0;
  #isAway = false;
  #channel: BroadcastChannel | undefined;
  #node = '';
  #accept: (socket: Socket) => void = () => {};
  /** Fails the start. Set while this node waits for objections to its name. */
  #refuse: ((error: SynodError) => void) | undefined;

  constructor(cluster: string, clock: Clock, events: BroadcastEvents) {
    this.#channelName = `synod/${cluster}`;
    this.#clock = clock;
    this.#events = events;
  }

  /** @throws SynodError `NODE_TAKEN`. */
  async start(node: string, accept: (socket: Socket) => void): Promise<void> {
    this.#node = node;
    this.#channel = new BroadcastChannel(this.#channelName);
    this.#channel.onmessage = ({ data }: MessageEvent<unknown>) => this.#receive(data);
    await new Promise<void>((resolve, reject) => {
      const timer = this.#clock.setTimer(resolve, CLAIM_MS);
      this.#refuse = (error) => {
        timer.cancel();
        this.#hangUp();
        reject(error);
      };
      this.#post({ kind: 'claim' });
    });
    this.#refuse = undefined;
    this.#accept = accept;
    this.announce();
  }

  /** Asks all other nodes to connect to this one. */
  announce(): void {
    this.#post({ kind: 'here' });
  }

  /** Handles `pagehide`: the page is closed, or moved to the browser's back/forward cache. */
  leave(): void {
    this.#post({ kind: 'left' });
    this.#isAway = true;
    for (const link of [...this.#links.values()]) link.gone(GONE);
  }

  /** Handles `pageshow` of a page that is restored from the cache. */
  comeBack(): void {
    this.#isAway = false;
    this.announce();
  }

  dial(node: string): Socket {
    const socket = this.#link(`${this.#incarnationId}/${++this.#dialled}`, node);
    this.#post({ kind: 'dial', to: node, link: socket.link });
    return socket;
  }

  async destroy(): Promise<void> {
    this.#hangUp();
  }

  #hangUp(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  #post(post: Unsigned): void {
    if (!this.#isAway) this.#channel?.postMessage({ ...post, from: this.#node, life: this.#incarnationId });
  }

  #link(link: string, node: string, life?: string): BroadcastSocket {
    const socket = new BroadcastSocket(link, node, life, {
      post: (post) => this.#post(post),
      gone: () => this.#links.delete(link),
    });
    this.#links.set(link, socket);
    return socket;
  }

  #receive(data: unknown): void {
    // Other scripts may use the channel, and tabs may run another release.
    const { success, output: post } = v.safeParse(schema, data);
    if (!success || !this.#channel || this.#isAway) return;
    if (post.kind === 'claim') return this.#claimed(post);
    if (post.kind === 'here' || post.kind === 'left') return this.#moved(post);
    if (post.kind === 'dial') {
      if (post.to !== this.#node || this.#refuse || this.#links.has(post.link)) return;
      this.#post({ kind: 'open', to: post.life, link: post.link });
      return this.#accept(this.#link(post.link, post.from, post.life));
    }
    if (post.to !== this.#incarnationId) return;
    if (post.kind === 'taken') return this.#taken();
    this.#links.get(post.link)?.receive(post);
  }

  /** Handles another tab's claim to a name. If two tabs claim one name at once, the lower incarnation id wins. */
  #claimed({ from, life }: Post): void {
    if (from !== this.#node) return;
    if (this.#refuse && life < this.#incarnationId) return this.#taken();
    this.#post({ kind: 'taken', to: life });
  }

  #taken(): void {
    const text = `Another tab has a node named ${this.#node}; give the node of each tab a name of its own.`;
    const error = new SynodError('NODE_TAKEN', text);
    if (this.#refuse) this.#refuse(error);
    else this.#events.taken(error);
  }

  #moved({ kind, from, life }: Post): void {
    // A reloaded page is a new incarnation, so close the sockets of the old one.
    for (const link of [...this.#links.values()].filter(({ node }) => node === from)) {
      if (link.life === undefined) this.#post({ kind: 'dial', to: from, link: link.link });
      else if (kind === 'left' || link.life !== life) link.gone(GONE);
    }
    if (kind === 'here' && from !== this.#node) this.#events.here(from);
  }
}

/** The WebSocket close code "going away". */
const GONE = 1001;

interface SocketHost {
  post(post: Unsigned): void;
  gone(): void;
}

class BroadcastSocket implements Socket {
  readonly bufferedAmount = 0;
  readonly link: string;
  /** The name of the peer. */
  readonly node: string;
  readonly #host: SocketHost;
  #incarnationId: string | undefined;
  #events: SocketEvents | undefined;
  #bytesRead = 0;

  constructor(link: string, node: string, life: string | undefined, host: SocketHost) {
    this.link = link;
    this.node = node;
    this.#incarnationId = life;
    this.#host = host;
  }

  get bytesRead(): number {
    return this.#bytesRead;
  }

  /** The peer's incarnation id, once known. */
  get life(): string | undefined {
    return this.#incarnationId;
  }

  listen(events: SocketEvents): void {
    this.#events = events;
  }

  receive(post: Extract<Post, { readonly link: string }>): void {
    if (post.kind === 'open') {
      // Two tabs may briefly have the same name. The first to answer wins.
      if (this.#incarnationId !== undefined)
        return this.#host.post({ kind: 'close', to: post.life, link: this.link, number: GONE });
      this.#incarnationId = post.life;
      return this.#events?.open();
    }
    if (post.life !== this.#incarnationId) return;
    if (post.kind === 'close') return this.gone(post.number);
    assert(post.kind === 'frame', 'a node is dialled once');
    this.#bytesRead += post.frame.length;
    this.#events?.frame(post.frame);
  }

  send(frame: Uint8Array): void {
    // Copy the frame, because posting a view would clone its whole buffer.
    if (this.#incarnationId !== undefined)
      this.#host.post({ kind: 'frame', to: this.#incarnationId, link: this.link, frame: new Uint8Array(frame) });
  }

  close(number: number): void {
    if (this.#incarnationId !== undefined)
      this.#host.post({ kind: 'close', to: this.#incarnationId, link: this.link, number });
    queueMicrotask(() => this.gone(number));
  }

  terminate(): void {
    this.close(1006);
  }

  gone(number: number): void {
    const events = this.#events;
    this.#events = undefined;
    this.#host.gone();
    events?.closed(number);
  }
}
