// The messages between a torture run and the processes of its instances.
import type { EntityListQuery } from '@synod/entities';
import type { NetworkFaults } from '@synod/protocol/internal/host';
import type { WalletEvent, WalletHoldings } from '../wallets/records.ts';
import type { PayEvent } from './account.ts';
import type { AccountContext } from './journal.ts';
import type { AccountRecord } from './stored-history.ts';

/**
 * The options of `entities`.
 * The times are short, so that faults outlast leases and requests, and accounts often leave memory.
 */
export const ACCOUNT_OPTIONS = {
  name: 'account',
  shards: 32,
  leaseMs: 2_000,
  timeoutMs: 4_000,
  idleMs: 300,
  historyMs: 365 * 86_400_000,
} as const;

/** PostgreSQL's `statement_timeout`. It is shorter than a lease, so it ends a commit for which a client still waits. */
export const STATEMENT_TIMEOUT_MS = 750;

export interface InstanceConfig {
  readonly node: string;
  readonly version: number;
  readonly store:
    | { readonly databaseUrl: string; readonly isTransport: boolean }
    | { readonly directory: string; readonly peers: readonly string[] };
}

export type InstanceRequest =
  | { readonly type: 'open' | 'read' | 'history'; readonly account: string }
  | {
      readonly type: 'pay';
      readonly account: string;
      readonly event: PayEvent;
      readonly key: string | undefined;
      /** Whether it counts as a success that another event with this key is in effect. */
      readonly mayDiffer?: boolean;
    }
  | { readonly type: 'list'; readonly query: EntityListQuery }
  | { readonly type: 'status' }
  | { readonly type: 'tell wallet'; readonly wallet: string; readonly event: WalletEvent }
  | { readonly type: 'paying wallets' }
  | { readonly type: 'read wallets' };

export interface InstanceResponse {
  readonly error?: { readonly code: string; readonly message: string; readonly definite: boolean };
  readonly context?: AccountContext | undefined;
  readonly records?: readonly AccountRecord[];
  readonly holdings?: WalletHoldings;
  readonly ids?: readonly string[];
  readonly status?: { readonly shards: number; readonly active: number };
}

export type ToInstance =
  | { readonly type: 'start'; readonly config: InstanceConfig }
  | { readonly type: 'network'; readonly faults: NetworkFaults; readonly urls: Readonly<Record<string, string>> }
  | { readonly type: 'request'; readonly id: number; readonly request: InstanceRequest }
  | { readonly type: 'stop' };

export type FromInstance =
  | { readonly type: 'listening'; readonly url: string | undefined }
  | { readonly type: 'ready' }
  | { readonly type: 'response'; readonly id: number; readonly response: InstanceResponse };
