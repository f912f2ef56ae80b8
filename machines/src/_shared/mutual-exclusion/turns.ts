import {
  type Address,
  address,
  type Member,
  type NodeView,
  type Property,
  type SimulationDefinition,
  upTo,
} from '@synod/protocol';
import type { ExternalRequest } from '@synod/protocol/internal/verify';

// Shared parts of the models and simulations of mutual exclusion, in which members take turns to use one resource.

const request = { type: 'mutex.request' };
const release = { type: 'mutex.release' };

export const mutexAddresses = (count: number): readonly Address[] =>
  upTo(count).map((node) => address('mutex', `n${node}`));

/** Creates `count` members, one per node. If `stable` is set, they never crash. */
export const mutexMembers = (count: number, role: string, stable = true): readonly Member[] =>
  mutexAddresses(count).map((self) => ({
    ...{ address: self, role, stable },
    input: { peers: mutexAddresses(count).filter((peer) => peer !== self) },
  }));

/** A `mutex.request` and a `mutex.release` for each member in `by`. */
export const mutexRequests = (
  by: readonly Address[],
  times: ExternalRequest['times'] = 'once',
): readonly ExternalRequest[] =>
  by.flatMap((to) => [
    { to, event: request, times },
    { to, event: release, times },
  ]);

/** A member releases the resource only when it has it. */
export const isMutexRequestAllowed = (
  { to, event }: ExternalRequest,
  holders: readonly { readonly actor: Address }[],
): boolean => event.type !== release.type || holders.some(({ actor }) => actor === to);

/** The `mutex.down` events that a failure detector may send to each member. */
export const memberDownEvents = (count: number, of = mutexAddresses(count)): readonly ExternalRequest[] =>
  mutexAddresses(count).flatMap((to) =>
    of
      .filter((peer) => peer !== to)
      .map((peer) => ({ to, event: { type: 'mutex.down', peer } as ExternalRequest['event'] })),
  );

/** Whether a perfect failure detector may send this event: it never suspects a running member. */
export const isAccurateSuspicion = ({ event }: ExternalRequest, nodes: readonly NodeView[]): boolean =>
  !('peer' in event) || nodes.some(({ actor, up }) => !up && actor === event.peer);

interface Rounds {
  readonly role: string;
  readonly properties: readonly Property[];
  /** Whether none of the running members wants the resource. */
  readonly isQuiet: (nodes: readonly NodeView[]) => boolean;
  readonly nodes?: SimulationDefinition['nodes'];
  /**
   * The faults that the algorithm survives in addition to delays, pauses and skewed clocks. A crash is permanent, and
   * `mutex.down` reports it.
   */
  readonly survives?: readonly ('reorder' | 'crash')[];
}

/** Time after the faults in which all requests must be granted. A slow link may still have a backlog then. */
const HEALED_SECONDS = 10;

export const roundsSimulation = ({
  role,
  properties,
  isQuiet,
  nodes: size,
  survives = [],
}: Rounds): SimulationDefinition => ({
  name: 'rounds',
  about: 'All members request the resource at the same time, once per second, and each gets it.',
  nodes: size ?? { default: 5, min: 1, max: 9 },
  configure: ({ nodes, seconds = 60 }) => {
    const all = mutexAddresses(nodes);
    const every = (event: ExternalRequest['event'], atMs: number) => all.map((to) => ({ to, event, atMs }));
    // Only the holder reacts to a release, so send one round of releases per member.
    const round = (atMs: number) =>
      [every(request, atMs), ...all.map((_, turn) => every(release, atMs + 50 * (turn + 1)))].flat();
    return {
      members: mutexMembers(nodes, role, false),
      // Keep at least 20 rounds, because saved replay files refer to requests by index.
      requests: upTo(Math.max(20, Math.ceil(seconds) + HEALED_SECONDS)).flatMap((index) => round(1_000 * (index - 1))),
      properties,
      faults: ['delay', 'pause', 'skew', ...survives],
      ...(survives.includes('crash') && { crashStop: (peer: Address) => ({ type: 'mutex.down', peer }) }),
      progress: {
        about: 'every request was granted',
        withinMs: HEALED_SECONDS * 1_000,
        holds: (now) => isQuiet(now.filter(({ up }) => up)),
      },
    };
  },
});
