import type { Envelope, SynodError } from '@synod/protocol';
import { ANYBODY } from '../broadcast.ts';
import { type ConnectOptions, readSettings, type TransportSettings } from '../settings.ts';
import { SocketTransport } from '../socket-transport.ts';
import { StorageStanding } from '../standing.ts';
import type { TransportEvents } from '../transport.ts';
import type { RelayEvents, RelayProvider } from './provider.ts';

/** A transport through a relay. Nodes reach each other by name. It stops if another process gets its name. */
export class RelayTransport extends SocketTransport {
  #taken: SynodError | undefined;
  #standing: StorageStanding | undefined;

  constructor(options: ConnectOptions, provider: (settings: TransportSettings, events: RelayEvents) => RelayProvider) {
    const settings = { ...readSettings(options), directory: ANYBODY };
    super(
      settings,
      provider(settings, {
        standing: () => this.#standing,
        reachable: () => this.retry(),
        note: (text, code) => this.note(text, code),
        unreadable: ({ code, message }, from) =>
          this.drop('invalid-frame', undefined, `${code}: ${message} It came from ${from ?? 'a stranger'}.`),
        taken: (error) => {
          if (this.#taken) return;
          this.#taken = error;
          this.note(error.message, error.code);
          void this.stop();
        },
      }),
    );
  }

  override async start(node: string, events: TransportEvents): Promise<void> {
    this.#standing ??= StorageStanding.of(events, node, this.settings.cluster);
    if (this.#standing) await this.#standing.check();
    return super.start(node, events);
  }

  override send(envelope: Envelope): void {
    // The reason is not `stopped`, because the log omits such drops as intended.
    if (this.#taken) this.drop('unreachable', envelope, `${this.#taken.code}: ${this.#taken.message}`);
    else super.send(envelope);
  }
}
