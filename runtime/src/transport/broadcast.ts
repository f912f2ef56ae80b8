import { checkNodeOptions } from '@synod/protocol/internal/host';
import { BehaviorSubject, type Observable } from 'rxjs';
import { BroadcastProvider } from './broadcast-provider.ts';
import type { Connection } from './connection.ts';
import type { PeerDirectory } from './directory.ts';
import type { ConnectionEnd } from './endings.ts';
import { SOCKET_OPTIONS, WITHIN_SOCKET } from './option-names.ts';
import { type ConnectOptions, readSettings } from './settings.ts';
import { SocketTransport } from './socket-transport.ts';
import type { TransportStats } from './stats.ts';
import type { Transport, TransportEvents } from './transport.ts';

export type BroadcastTransportOptions = Omit<
  ConnectOptions,
  'peers' | 'path' | 'token' | 'idleMs' | 'highWaterBytes' | 'maxPeers'
>;

/** A transport between the tabs of one browser. Tabs find each other; they need no addresses and no server. */
export interface BroadcastTransport extends Transport {
  /** The names of the other nodes: those that are connected now, then each change. */
  readonly peers$: Observable<readonly string[]>;
  /** Returns the counters since the start. */
  stats(): TransportStats;
}

/**
 * Creates a transport over a `BroadcastChannel`. It connects the pages of one origin in one browser, with their
 * workers, or the threads of one process of Node. The start fails with `NODE_TAKEN` if another tab has a node of the
 * same name. A tab that the browser has frozen counts as disconnected until it resumes.
 * @throws SynodError `CLUSTER_INVALID`.
 */
export const createBroadcastTransport = (options: BroadcastTransportOptions): BroadcastTransport => {
  checkNodeOptions('createBroadcastTransport', options, SOCKET_OPTIONS, { within: WITHIN_SOCKET });
  return new Broadcast(options);
};

/** A directory in which every node can be dialled by its name. */
export const ANYBODY: Pick<PeerDirectory, keyof PeerDirectory> = {
  kept: new Set(),
  urlOf: (node) => node,
  knows: () => true,
  isConfigured: () => true,
  takenAt: () => undefined,
  learn: () => false,
  failed: () => false,
  members: () => [],
  release: () => {},
  vacate: () => {},
  urlsOf: () => [],
  forget: () => {},
};

class Broadcast extends SocketTransport implements BroadcastTransport {
  readonly #peers = new BehaviorSubject<readonly string[]>([]);
  readonly peers$: Observable<readonly string[]> = this.#peers.asObservable();
  readonly #provider: BroadcastProvider;
  #isStopped = false;
  readonly #hide = () => this.#provider.leave();
  readonly #show = ({ persisted }: { readonly persisted?: boolean }) => void (persisted && this.#provider.comeBack());

  constructor(options: BroadcastTransportOptions) {
    const settings = { ...readSettings(options), directory: ANYBODY, keep: true };
    const provider = new BroadcastProvider(options.cluster, settings.clock, {
      here: (node) => this.connect(node),
      taken: (error) => {
        this.note(error.message, error.code);
        void this.stop();
      },
    });
    super(settings, provider);
    this.#provider = provider;
  }

  override async start(node: string, events: TransportEvents): Promise<void> {
    await super.start(node, events);
    globalThis.addEventListener?.('pagehide', this.#hide);
    globalThis.addEventListener?.('pageshow', this.#show);
  }

  override async stop(): Promise<void> {
    this.#isStopped = true;
    globalThis.removeEventListener?.('pagehide', this.#hide);
    globalThis.removeEventListener?.('pageshow', this.#show);
    await super.stop();
    this.#peers.complete();
  }

  override closed(connection: Connection, ending: ConnectionEnd): void {
    super.closed(connection, ending);
    // One tab may have been frozen or busy. The announcement makes the two reconnect when it resumes.
    if (ending.wasOpen && !this.#isStopped) this.#provider.announce();
  }

  protected override changed(): void {
    this.#peers.next(this.connected());
  }
}
