import type { Received } from '@synod/protocol';
import { read } from './clock.ts';
import { act, dispersionAt, guard, type NtpContext, type ServerAssociation } from './context.ts';
import {
  type FilterResult,
  filterClockSamples,
  offsetFromSample,
  sampleFromResponse,
  shiftInSample,
} from './filter.ts';
import type { Response, Update } from './messages.ts';
import { BTIME, MAXDIST, MAXSTRAT, MINDISP, PHI } from './parameters.ts';
import { type CandidateServer, combineOffsets, dropOutliers, truechimers } from './selection.ts';

// The on-wire protocol (§8): sending requests and processing responses.

const polled = (server: ServerAssociation, t1: number): ServerAssociation =>
  server.wait > 0
    ? { ...server, wait: server.wait - 1 }
    : { ...server, origin: t1, reach: (server.reach << 1) & 0xff, wait: 2 ** server.slower - 1 };

const update = (
  servers: readonly ServerAssociation[],
  { from }: Received<Response>,
  change: (server: ServerAssociation) => Partial<ServerAssociation>,
) => servers.map((server) => (server.address === from ? { ...server, ...change(server) } : server));

/** Whether a server is reachable, is synchronised, and does not get its time from this clock (§11.2, "fit"). */
const isFit = ({ self }: NtpContext, { reach, stratum, refid, isDenied }: ServerAssociation): boolean =>
  reach !== 0 && stratum > 0 && stratum < MAXSTRAT && refid !== self && !isDenied;

const candidate = (server: ServerAssociation, filtered: FilterResult): CandidateServer => ({
  ...filtered,
  ...{ address: server.address, stratum: server.stratum },
  rootDelay: server.rootDelay + filtered.delay,
  distance:
    Math.max(MINDISP, server.rootDelay + filtered.delay) / 2 +
    server.rootDispersion +
    filtered.dispersion +
    filtered.jitter,
});

export function candidateServers(
  context: NtpContext,
  at: number,
  filterBy = filterClockSamples,
): readonly CandidateServer[] {
  const { clock, minSamples, pollMs } = context;
  return context.servers
    .filter((server) => isFit(context, server) && server.samples.length >= minSamples)
    .flatMap((server) => {
      const filtered = filterBy(clock, at, server.samples);
      return filtered ? [candidate(server, filtered)] : [];
    })
    .filter(({ distance }) => distance <= MAXDIST + PHI * pollMs);
}

/**
 * Combines the survivors into one update.
 * The true time is in at least one survivor's interval, so the root dispersion covers all of them.
 */
function updateBy(survivors: readonly CandidateServer[], at: number): Update | undefined {
  const [peer] = survivors;
  if (!peer) return undefined;
  const offset = combineOffsets(survivors);
  const error = Math.max(...survivors.map((each) => Math.abs(each.offset - offset) + each.distance));
  const { address: refid, stratum, rootDelay } = peer;
  return { type: 'update', at, offset, stratum: stratum + 1, refid, rootDelay, rootDispersion: error - rootDelay / 2 };
}

/** The offset by the newest sample of the server that the clock follows, or else of its first server. */
export function latestOffset({ clock, servers, system }: NtpContext, at: number): number | undefined {
  const [newest] = (servers.find(({ address }) => address === system.refid) ?? servers[0])?.samples ?? [];
  return newest && offsetFromSample(clock, at, newest);
}

/** Selects the servers that the clock follows. */
export const selectSurvivors = (context: NtpContext, all: readonly CandidateServer[]): readonly CandidateServer[] => {
  const right = truechimers(all);
  return right.length < context.minServers ? [] : dropOutliers(right);
};

/** Records a response as a sample. Updates the clock if the best server's best sample has not been used yet. */
export const processResponse = (filterBy = filterClockSamples, surviving = selectSurvivors) =>
  act('Response', (context, response) => {
    const { clock, usedAt } = context;
    const { at, origin, receive, transmit, stratum, refid, rootDelay, rootDispersion } = response;
    const servers = update(context.servers, response, ({ samples, reach }) => ({
      ...{ origin: null, reach: reach | 1, stratum, refid, rootDelay, rootDispersion },
      samples: shiftInSample(samples, sampleFromResponse(clock, at, [origin, receive, transmit])),
    }));
    const followed = surviving(context, candidateServers({ ...context, servers }, at, filterBy));
    const news = followed[0] && followed[0].sampledAt > usedAt ? updateBy(followed, at) : undefined;
    return news
      ? { change: { servers, usedAt: followed[0]?.sampledAt as number }, raise: news }
      : { change: { servers } };
  });

export const associationGuards = {
  /** Whether the response does not match the outstanding request. */
  isBogus: guard('Response', ({ servers }, { from, origin }) =>
    servers.every((server) => server.address !== from || server.origin !== origin),
  ),
  isKiss: guard('Response', (_, { stratum }) => stratum === 0),
};

export const associationActions = {
  start: act(({ servers }) =>
    servers.length === 0 ? {} : { set: { id: 'poll', delayMs: 0, event: { type: 'poll' } } },
  ),
  poll: act((context, { at }) => {
    const { clock, burst, pollMs } = context;
    const t1 = read(clock, at);
    const asked = context.servers.filter(({ isDenied, wait }) => !isDenied && wait === 0);
    return {
      change: {
        burst: Math.max(0, burst - 1),
        servers: context.servers.map((server) => (server.isDenied ? server : polled(server, t1))),
      },
      send: { to: asked.map(({ address }) => address), message: { type: 'Request', transmit: t1 } },
      set: { id: 'poll', delayMs: burst > 1 ? Math.min(BTIME, pollMs) : pollMs, event: { type: 'poll' } },
    };
  }),
  answer: act('Request', (context, { at, transmit: origin }) => {
    const { stratum, refid, rootDelay } = context.system;
    const now = read(context.clock, at);
    return {
      reply: {
        ...{ type: 'Response', stratum, refid, rootDelay, rootDispersion: dispersionAt(context, at) },
        ...{ origin, receive: now, transmit: now },
      },
    };
  }),
  measure: processResponse(),
  /** Handles a kiss-o'-death response, with which a server refuses or throttles a client (§7.4). */
  obey: act('Response', ({ servers }, response) => ({
    change: {
      servers: update(servers, response, ({ slower, reach }) => ({
        ...{ origin: null, reach: reach | 1, stratum: 0, refid: response.refid },
        ...(response.refid === 'RATE' && { slower: Math.min(10, slower + 1), wait: 2 ** Math.min(10, slower + 1) - 1 }),
        isDenied: response.refid === 'DENY' || response.refid === 'RSTR',
      })),
    },
  })),
};
