import { type Address, assert, type HostInput, peerAddresses, rulesFor } from '@synod/protocol';
import { type ClockState, remainingSlew, startClock } from './clock.ts';
import type { OffsetSample } from './filter.ts';
import type { NtpEvent, NtpMessage } from './messages.ts';
import { BCOUNT, MIN_SAMPLES, WATCH } from './parameters.ts';

/** The client's state for one server (§9, "peer variables"). */
export interface ServerAssociation {
  readonly address: Address;
  readonly samples: readonly OffsetSample[];
  /** T1 of the request that is not answered yet. */
  readonly origin: number | null;
  /** One bit for each of the last eight requests, the newest lowest: whether it was answered. */
  readonly reach: number;
  readonly stratum: number;
  readonly refid: string;
  readonly rootDelay: number;
  readonly rootDispersion: number;
  /** The number n of RATE replies. The server is asked only at every 2ⁿ-th poll. */
  readonly slower: number;
  /** Polls to skip before the next request. */
  readonly wait: number;
  /** Whether the server has replied DENY or RSTR, and so gets no more requests. */
  readonly isDenied: boolean;
}

/** The clock's current time source and error (§11.1, "system variables"). */
export interface SystemVariables {
  readonly at: number;
  /** 0 until the clock is set. */
  readonly stratum: number;
  /** The server that the clock follows. */
  readonly refid: string;
  readonly rootDelay: number;
  readonly rootDispersion: number;
  /** The last offset, if it was ignored as a spike. */
  readonly doubt: number;
}

export interface NtpContext {
  readonly self: Address;
  readonly clock: ClockState;
  readonly system: SystemVariables;
  readonly servers: readonly ServerAssociation[];
  /** The time of the sample used for the last update, kept so that no sample is used twice. */
  readonly usedAt: number;
  /** The node's time and the servers' time when the frequency measurement or the spike began. */
  readonly first: { readonly at: number; readonly time: number };
  /** Requests left in the initial burst. After it, polls are `pollMs` apart. */
  readonly burst: number;
  readonly pollMs: number;
  readonly minSamples: number;
  readonly minServers: number;
  readonly stepoutMs: number;
}

export interface NtpInput extends HostInput {
  /** The node names of the servers. Default none, which makes this clock a primary server. */
  readonly servers?: readonly string[];
  /** The clock's time when the host's clock shows 0, in milliseconds. Default 0. */
  readonly time?: number;
  /** The frequency correction from an earlier run, as a fraction. By default it is measured. */
  readonly frequency?: number;
  /** Milliseconds between two requests to a server, from 100 to 512,000. Default 64,000. */
  readonly pollMs?: number;
  /** How often a server must have answered before it is followed. Default 4. */
  readonly minSamples?: number;
  /** For how long an offset above 128 ms is a spike, in milliseconds. Default 900,000. */
  readonly stepoutMs?: number;
  /** How many servers must agree. Default: half of them, so that one wrong server of three is not followed. */
  readonly minServers?: number;
  /** The stratum that a primary server reports. Default 1. */
  readonly stratum?: number;
}

/** Emitted when the clock was stepped by `offset` instead of slewed. */
export interface ClockStepped {
  readonly type: 'stepped';
  readonly offset: number;
}

export const { types, guard, act } = rulesFor<{
  context: NtpContext;
  event: NtpEvent;
  input: NtpInput;
  message: NtpMessage;
  emitted: ClockStepped;
}>();

const unknown = (address: Address): ServerAssociation => ({
  ...{ address, samples: [], origin: null, reach: 0, stratum: 0, refid: '', rootDelay: 0, rootDispersion: 0 },
  ...{ slower: 0, wait: 0, isDenied: false },
});

export function initialContext(input: NtpInput): NtpContext {
  const {
    self,
    servers = [],
    time = 0,
    frequency,
    pollMs = 64_000,
    minSamples = MIN_SAMPLES,
    stepoutMs = WATCH,
  } = input;
  const minServers = input.minServers ?? Math.ceil(servers.length / 2);
  assert(100 <= pollMs && pollMs <= 512_000, 'pollMs is from 100 to 512,000');
  assert(minServers <= servers.length, 'minServers is at most the number of servers');
  const isPrimary = servers.length === 0;
  return {
    self,
    clock: startClock(time, frequency),
    system: {
      at: 0,
      stratum: isPrimary ? (input.stratum ?? 1) : 0,
      refid: isPrimary ? 'LOCL' : 'INIT',
      rootDelay: 0,
      rootDispersion: 0,
      doubt: 0,
    },
    servers: peerAddresses(servers, self).map(unknown),
    ...{ usedAt: -1, first: { at: 0, time: 0 }, burst: BCOUNT, pollMs, minSamples, minServers, stepoutMs },
  };
}

/** The clock's maximum error: the root distance (§11.2). It is 0 for a primary server. */
export const errorBound = (context: NtpContext, at: number): number =>
  context.system.rootDelay / 2 + dispersionAt(context, at);

/**
 * The root dispersion, which grows until the next update.
 * It includes the unslewed offset, and a suspected spike, which may be real.
 */
export const dispersionAt = ({ clock, system, servers }: NtpContext, at: number): number =>
  servers.length === 0
    ? 0
    : system.rootDispersion + clock.tolerance * (at - system.at) + Math.abs(remainingSlew(clock, at)) + system.doubt;
