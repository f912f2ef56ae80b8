import type { Msg, NatsConnection } from '@nats-io/transport-node';
import { isSynodError, type SynodError } from '@synod/protocol';
import {
  type OutgoingPayload,
  packValue,
  type RelayEvents,
  type RelayPayload,
  RelayProvider,
  type TransportSettings,
} from '@synod/runtime/internal/wire';
import { connectToNats, flushAndClose, maxPartBytes, natsError } from '../connect.ts';
import type { NatsOptions } from '../options.ts';
import { BROADCAST_RECEIVER, decodeNatsPayload, nodeSubject, senderOfSubject } from './payloads.ts';

/** How long a node waits for an objection to its name, if somebody else subscribes to its subject. */
const CLAIM_MS = 2_000;

/** The status with which the server says that nobody subscribes to a subject. */
const NO_RESPONDERS = 503;

/**
 * Sockets between the nodes on a NATS server. On each connection to the server, a node claims its name. If no node
 * objects, it announces itself. Its peers then drop their old sockets to it, and dial again if they have messages.
 */
export class NatsSocketProvider extends RelayProvider {
  readonly #options: NatsOptions;
  #connection: NatsConnection | undefined;
  #state: 'away' | 'claiming' | 'here' | 'closed' = 'away';
  #cancelClaim: (() => void) | undefined;
  /** Settles the promise of `start`. */
  #started: ((error?: SynodError) => void) | undefined;
  /** The last error that was logged. Each attempt to reconnect may repeat it. */
  #noted: string | undefined;
  /** The storage of the other process with this name that has spoken last. */
  #namesake: { readonly life: string; readonly lineage: string } | undefined;

  constructor(options: NatsOptions, settings: TransportSettings, events: RelayEvents) {
    super('NATS', settings, events);
    this.#options = options;
  }

  protected async join(): Promise<void> {
    const { node } = this;
    const { cluster } = this.settings;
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

  async destroy(): Promise<void> {
    const connection = this.#connection;
    const waitMs = this.#state === 'away' ? 0 : this.settings.drainMs;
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
        this.lose('the NATS server is away');
      }
      // The client emits `disconnect` and `reconnect` for each attempt that a server refuses.
      if (status.type === 'reconnect' && this.#state === 'away') {
        this.#noted = undefined;
        this.events.note(`Connected to the NATS server at ${status.server} again.`, 'NATS_RECONNECTED');
        this.#claim();
      }
    }
  }

  #trouble(cause: Error): void {
    const error = natsError(cause, [this.#options.servers].flat().join(', '));
    if (this.#started) return this.#started(error);
    if (error.message !== this.#noted) this.events.note(error.message, error.code);
    this.#noted = error.message;
  }

  #enter(state: 'away' | 'claiming' | 'here' | 'closed'): void {
    this.#cancelClaim?.();
    this.#state = state;
  }

  #claim(): void {
    this.#enter('claiming');
    const timer = this.settings.clock.setTimer(() => this.#arrive(), CLAIM_MS);
    this.#cancelClaim = () => timer.cancel();
    this.#tellNamesakes({ kind: 'claim' });
  }

  #tellNamesakes(post: OutgoingPayload): void {
    const lineage = this.events.standing()?.lineage;
    if (lineage) this.post(this.node, { kind: 'storage', lineage });
    this.post(this.node, post);
  }

  #arrive(): void {
    if (this.#state !== 'claiming') return;
    this.#enter('here');
    this.post(BROADCAST_RECEIVER, { kind: 'here' });
    this.arrived();
    this.#started?.();
  }

  /** `life` is the incarnation id of the process that has the name. */
  #yieldName(life: string): void {
    this.#cancelClaim?.();
    if (this.#started)
      this.#started(this.refusalBy(this.#namesake?.life === life ? this.#namesake.lineage : undefined));
    else this.events.taken(this.takenError());
  }

  #receive(message: Msg): void {
    if (this.#state === 'closed') return;
    const from = senderOfSubject(message.subject);
    if (from === this.node && message.data.length === 0 && message.headers?.code === NO_RESPONDERS)
      return this.#arrive();
    let post: RelayPayload;
    try {
      post = decodeNatsPayload(message.data);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      return this.events.unreadable(error, from);
    }
    if (from === this.node) this.#fromNamesake(post);
    else if (from !== undefined && this.#state === 'here') this.fromPeer(from, post);
  }

  #fromNamesake(post: RelayPayload): void {
    if (post.kind === 'storage') this.#namesake = post;
    if (post.kind === 'taken' && post.to === this.life) this.#yieldName(post.life);
    if (post.kind !== 'claim') return;
    if (this.#state === 'claiming' && post.life < this.life) this.#yieldName(post.life);
    else this.#tellNamesakes({ kind: 'taken', to: post.life });
  }

  protected partBytes(): number {
    return maxPartBytes(this.#connection);
  }

  protected post(to: string, post: OutgoingPayload): void {
    if (this.#state === 'away' || (post.kind === 'dial' && this.#state !== 'here')) return;
    const subject = nodeSubject(this.settings.cluster, this.node, to);
    const options = post.kind === 'claim' ? { reply: subject } : {};
    try {
      this.#connection?.publish(subject, packValue({ ...post, life: this.life }), options);
    } catch (error) {
      // The receiver notices the gap, and the messages count as lost.
      this.#trouble(error as Error);
    }
  }
}
