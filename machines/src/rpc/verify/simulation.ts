import { inRole, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import type { CallerContext, Semantics } from '../caller-context.ts';
import { CANCEL_EVENT, callEvent, calleeAddress, callerAddress, callerAndCallee } from './model.ts';
import { safety, streamProperties } from './properties.ts';

/** How long the apps make calls. */
const WORK_MS = 60_000;

/**
 * Repeats an event every `ms`. This is safe because a machine ignores requests that its current state does not
 * accept.
 */
const every = (ms: number, to: ReturnType<typeof callerAddress>, event: { type: string }, afterMs: number) =>
  upTo(Math.floor(WORK_MS / ms)).map((turn) => ({ to, event, atMs: turn * ms + afterMs }));

const requestsOf = (client: number, semantics: Semantics, streams: boolean) => [
  ...every(
    400,
    callerAddress(client),
    callEvent(semantics, streams ? { procedure: 'follow', window: 4 } : {}),
    7 * client,
  ),
  ...every(3_210, callerAddress(client), CANCEL_EVENT, 7 * client),
  ...every(streams ? 700 : 110, calleeAddress(client), { type: 'rpc.return' }, client),
  ...(streams ? every(60, calleeAddress(client), { type: 'rpc.yield' }, client) : []),
];

const simulation = (semantics: Semantics, about: string): Simulation => ({
  name: semantics,
  about,
  nodes: { default: 1, min: 1, max: 1 },
  clients: { default: 2, min: 1, max: 8 },
  configure: ({ clients }) => ({
    members: upTo(clients).flatMap((client) => callerAndCallee(client, { retransmitMs: 100, silenceMs: 2_000 })),
    requests: upTo(clients).flatMap((client) =>
      requestsOf(client, semantics, semantics === 'at-most-once' && client % 2 === 0),
    ),
    properties: [...safety[semantics], ...streamProperties],
    progress: {
      about: 'every call that was outstanding has ended',
      withinMs: 5_000,
      holds: (now, healed) => {
        const before = inRole<CallerContext>(healed, 'caller');
        return inRole<CallerContext>(now, 'caller').every(
          ({ context }, at) => context.request === null || context.seq !== before[at]?.context.seq,
        );
      },
    },
  }),
});

export const simulations = [
  simulation('at-most-once', 'For a minute, clients call one server and cancel some calls. Every second one streams.'),
  simulation('at-least-once', 'For a minute, clients call one server, which keeps no results.'),
];
