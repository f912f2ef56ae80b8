import { inRole, type NodeView, upTo } from '@synod/protocol';
import type { ExternalRequest, Simulation } from '@synod/protocol/internal/verify';
import type { ClientContext } from '../client-context.ts';
import { authenticity } from './properties.ts';
import {
  authenticateRequest,
  clientMember,
  kdcMembers,
  loginRequest,
  modelKeysFor,
  renewRequest,
  serviceMember,
} from './realm.ts';

/** How long the apps make requests. */
const WORK_MS = 120_000;

/** Short, so that tickets are renewed and expire within a run. */
const SPANS = { lifetimeMs: 6_000, renewableMs: 15_000, timeoutMs: 300 };

/** Schedules a request every `ms`, regardless of the client's state. The client refuses those that it cannot handle. */
const every = (ms: number, afterMs: number, requestOf: (turn: number) => ExternalRequest) =>
  upTo(Math.floor(WORK_MS / ms)).map((turn) => ({ ...requestOf(turn), atMs: (turn - 1) * ms + afterMs }));

const provenOf = (nodes: readonly NodeView[]): readonly number[] =>
  inRole<ClientContext>(nodes, 'client').map(
    ({ context }) => context.sessions?.filter(({ subkey }) => subkey).length ?? 0,
  );

export const simulations: readonly Simulation[] = [
  {
    name: 'realm',
    about: 'For two minutes, users log in, use services in turn, and renew their tickets, which last six seconds.',
    nodes: { default: 2, min: 1, max: 5 },
    clients: { default: 2, min: 1, max: 8 },
    configure: ({ nodes, clients }) => {
      const cnames = upTo(clients).map((user) => `c${user}`);
      const snames = upTo(nodes).map((node) => `n${node}`);
      return {
        members: [
          ...kdcMembers(modelKeysFor(cnames), modelKeysFor(snames)),
          ...snames.map((sname) => serviceMember(sname)),
          ...cnames.map((cname) => clientMember(cname, SPANS)),
        ],
        requests: cnames.flatMap((cname, user) => [
          ...every(10_000, user, () => loginRequest(cname)),
          ...every(4_000, 2_250 + user, () => renewRequest(cname)),
          ...every(500, 400 + user, (turn) => authenticateRequest(cname, snames[turn % nodes] as string)),
        ]),
        properties: authenticity,
        // Limit the drift, because ticket lifetimes here are far shorter than the allowed clock skew of five minutes.
        maxDrift: 0.01,
        progress: {
          about: 'every user has authenticated again',
          withinMs: 25_000,
          holds: (now, healed) => provenOf(now).every((count, at) => count > (provenOf(healed)[at] ?? 0)),
        },
      };
    },
  },
];
