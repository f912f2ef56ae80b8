import { type Address, type HostInput, type HostValues, rulesFor } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import type { WithClockOffset } from './clock.ts';
import type { Key } from './crypto.ts';
import type { ErrorCode } from './errors.ts';
import {
  type ClockOffset,
  type KerberosReply,
  type KerberosRequest,
  principal,
  type ReceivedKerberosMessage,
  type Ticket,
} from './messages.ts';
import { checkInput, checkNonNegativeIntegers, LIFETIME_MS, RENEWABLE_MS } from './settings.ts';

export interface ClientInput extends HostInput<Pick<ClientContext, 'sessions'>> {
  readonly cname: string;
  readonly authenticationServer: Address;
  readonly ticketGrantingServer: Address;
  /** The requested lifetime of the ticket-granting ticket. Default: one day. */
  readonly lifetimeMs?: number;
  /** The requested renewable lifetime of that ticket. Default: one week. */
  readonly renewableMs?: number;
  /** The timeout for each answer. Default: five seconds. */
  readonly timeoutMs?: number;
  /** For models and simulations: keep all sessions. */
  readonly audit?: boolean;
}

/** A ticket with its session key (§1.7). */
export interface Credentials {
  readonly ticket: Ticket;
  readonly key: Key;
  readonly endtime: number;
}

/** An authenticator that the client sent to a service. `subkey` is null until the service has authenticated itself. */
export interface ServiceSession {
  readonly sname: string;
  /** The checksum of the authenticator. */
  readonly id: string;
  readonly key: Key;
  readonly subkey: Key | null;
}

/** The request that waits for its answer. */
export interface PendingExchange {
  readonly sname: string;
  /** The key that decrypts the reply. */
  readonly key: Key;
  /** The value that the answer must repeat: the nonce, or the time of the authenticator. */
  readonly challenge: string | number;
  /** The checksum of the request, which an error repeats. */
  readonly about: string;
}

export interface ClientContext extends WithClockOffset, Required<Omit<ClientInput, keyof HostInput | 'audit'>> {
  /** The ticket-granting ticket; null while logged out. The user's own key is gone after the login. */
  readonly tgt: Credentials | null;
  /** At most one for each service. */
  readonly tickets: readonly Credentials[];
  readonly exchange: PendingExchange | null;
  /** The service that the embedder asked for last. */
  readonly wanted: { readonly sname: string; readonly address: Address } | null;
  /**
   * The timestamp of the last authenticator sent to a service. Timestamps must be unique, because a reply is matched
   * by the timestamp alone.
   */
  readonly ctime: number | null;
  /** All sessions so far; null unless `audit` is set. */
  readonly sessions: readonly ServiceSession[] | null;
}

export type ClientRequest =
  | { readonly type: 'kerberos.login'; readonly key: Key }
  | { readonly type: 'kerberos.authenticate'; readonly sname: string; readonly address: Address }
  | { readonly type: 'kerberos.renew' }
  | { readonly type: 'kerberos.logout' };

export type ClientEvent = ReceivedKerberosMessage<KerberosReply> | (ClientRequest & HostValues) | ClockOffset;

export type ClientEmitted =
  /** After a login and after a renewal. */
  | { readonly type: 'kerberos.loggedIn'; readonly endtime: number; readonly renewTill: number }
  /** The service has authenticated itself, and has `subkey` too. */
  | { readonly type: 'kerberos.authenticated'; readonly sname: string; readonly subkey: Key; readonly endtime: number }
  | { readonly type: 'kerberos.failed'; readonly code: ErrorCode; readonly message: string };

export function initialContext(input: ClientInput): ClientContext {
  const { self, cname, authenticationServer, ticketGrantingServer, audit, recovered } = input;
  const { lifetimeMs = LIFETIME_MS, renewableMs = RENEWABLE_MS, timeoutMs = 5_000 } = input;
  const servers = { authenticationServer, ticketGrantingServer };
  const spans = { lifetimeMs, renewableMs, timeoutMs };
  checkInput(self, 'cname', v.is(principal, cname), 'a name of 1 to 256 characters');
  for (const [name, server] of Object.entries(servers))
    checkInput(self, name, isAddress(server), 'an address such as "as@kdc"');
  checkNonNegativeIntegers(self, spans);
  const sessions = recovered?.sessions ?? (audit ? [] : null);
  return {
    cname,
    ...servers,
    ...spans,
    offsetMs: 0,
    tgt: null,
    tickets: [],
    exchange: null,
    wanted: null,
    ctime: null,
    sessions,
  };
}

export const { types, guard, act, delay } = rulesFor<{
  context: ClientContext;
  event: ClientEvent;
  input: ClientInput;
  message: KerberosRequest;
  emitted: ClientEmitted;
}>();
