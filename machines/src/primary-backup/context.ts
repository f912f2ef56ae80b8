import { type Address, type HostInput, type Received, rulesFor, Sequence } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import type { StoreReply, StoreRequest } from '../_shared/store/messages.ts';
import {
  checkAddresses,
  checkChoiceSetting,
  checkCountSettings,
  invalidSettingError,
} from '../_shared/store/settings.ts';
import { type StoreRow, type StoreTable, tableFromJournal } from '../_shared/store/table.ts';
import { type Entry, firstView, type PeerMessage, type Ping, type View, type ViewMessage } from './messages.ts';

const MODES = ['synchronous', 'asynchronous'] as const;

export interface ServerSettings {
  /**
   * Whether the primary answers once all backups have an operation (default), or at once.
   * Must be the same on all servers.
   */
  readonly mode: (typeof MODES)[number];
  /** Interval between pings, and between the primary's retransmissions to a backup, in milliseconds. Default 100. */
  readonly pingMs: number;
  /**
   * How many log entries are kept for servers that rejoin. A server that has missed more needs a state transfer.
   * Default 1,000.
   */
  readonly keptEntries: number;
  /** The primary refuses requests while a backup lacks this many entries. Default 10,000. */
  readonly maxLag: number;
}

/** A backup's log position, according to its last `Ack`. */
export interface BackupPosition {
  readonly lsn: number;
  readonly lsnView: number;
  readonly offset: number;
}

/** A server's context. Its table reflects the whole log. */
export interface ServerContext extends ServerSettings, StoreTable {
  readonly self: Address;
  readonly viewService: Address;
  /** Durable. The latest view that the server knows. It accepts no entries from the primary of any other. */
  readonly view: View;
  /**
   * Durable, never empty. Log sequence numbers (LSN) count from 1.
   * Logs with an entry of the same LSN and view are equal up to it.
   */
  readonly log: Sequence<Entry>;
  /** Durable. The serial number of the last write forwarded by each server, including this one. */
  readonly serials: Readonly<Record<Address, number>>;
  /** Primary only: the position of each backup. */
  readonly positions: Readonly<Record<Address, BackupPosition>>;
  /** Primary only: client replies that are held back until all backups have the entry at `lsn`. */
  readonly held: readonly { readonly lsn: number; readonly to: Address; readonly message: StoreReply }[];
  /** Backup only: the rows received so far in an unfinished state transfer. */
  readonly incoming: Sequence<StoreRow>;
}

export interface ServerInput extends HostInput<ServerContext>, Partial<ServerSettings> {
  /** All servers, in the same order everywhere. The first is the first primary. */
  readonly servers: readonly Address[];
  readonly viewService: Address;
}

/** A client's request, which came directly or from another server. */
export interface RequestEvent {
  readonly type: 'request';
  readonly client: Address;
  readonly request: StoreRequest;
}

export const { types, guard, act } = rulesFor<{
  context: ServerContext;
  event:
    | Received<StoreRequest | PeerMessage | ViewMessage>
    | RequestEvent
    | { readonly type: 'tick'; readonly at: number };
  input: ServerInput;
  message: PeerMessage | Ping | StoreReply;
  emitted: never;
}>();

export function serverContext(input: ServerInput): ServerContext {
  const { self, servers, viewService, recovered = {} } = input;
  const { mode = 'synchronous', pingMs = 100, keptEntries = 1_000, maxLag = 10_000 } = input;
  checkAddresses(self, 'servers', servers);
  if (!servers.includes(self)) throw invalidSettingError(self, 'servers', servers, 'a list that includes this server');
  if (!isAddress(viewService))
    throw invalidSettingError(self, 'viewService', viewService, 'an address, such as "views@n4"');
  checkChoiceSetting(self, 'mode', mode, MODES);
  checkCountSettings(self, { pingMs, keptEntries, maxLag });
  const { view = firstView(servers), log = Sequence.from([{ view: 1 }]), serials = {}, journal } = recovered;
  return {
    ...{ self, viewService, mode, pingMs, keptEntries, maxLag },
    ...{ view, log, serials, ...tableFromJournal(journal) },
    ...{ positions: {}, held: [], incoming: Sequence.empty() },
  };
}
