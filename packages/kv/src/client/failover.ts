import { rulesFor } from '@synod/protocol';
import { setup } from 'xstate';

// The client's choice of endpoints, its retries and its timeouts, for requests, watches and keep-alives.
// The machine is pure; operation.ts runs it.

/** The longest delay of a timer in Node or a browser, 24.8 days. Longer ones, Infinity included, would fire at once. */
export const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;

/** The pause after each round of all endpoints, in milliseconds. */
const REST_MS = 100;

/** How many times a lease is renewed per time to live. */
const RENEWALS = 3;

/** A stream that has lasted this long was healthy, however it ends. In milliseconds. */
const STABLE_MS = 15_000;

/** Minimum time for which a watch keeps retrying while no node is ready, in milliseconds. */
const UNREADY_MS = 60_000;

export interface FailoverInput {
  /** The number of endpoints, and the index of the first one to try. */
  readonly endpoints: number;
  readonly endpoint: number;
  /** For a watch, the timeout after it has lost a connection. Otherwise null. */
  readonly reconnectMs: number | null;
  readonly timeoutMs: number;
  readonly tryTimeoutMs: number;
}

/**
 * Why a try failed. `refused`: no other try would succeed. `unavailable`: another one may.
 * `busy`: the same, under a new sequence number.
 * `aborted`: like `busy`, and no earlier try has had an effect either.
 * `distrusted`: the endpoint's certificate was not accepted.
 * `unready`: the node has ended a watch that it cannot keep up to date. `compacted`: this node lacks a watch's changes.
 */
export type FailureKind = 'refused' | 'unavailable' | 'busy' | 'aborted' | 'distrusted' | 'unready' | 'compacted';

/** The result of a try, or a sign of life from its stream. */
export type AttemptReport =
  | { readonly type: 'answered' }
  | { readonly type: 'renewed'; readonly ttlMs: number }
  | { readonly type: 'heard'; readonly idleMs: number }
  | { readonly type: 'failed'; readonly kind: FailureKind; readonly definite: boolean };

export type FailoverEmitted =
  /** `isNew`: send the request under a new sequence number. */
  | { readonly type: 'try'; readonly endpoint: number; readonly isNew: boolean }
  /** The try has timed out. The host reports it as failed. */
  | { readonly type: 'timedOut' }
  | { readonly type: 'succeeded' }
  | { readonly type: 'gaveUp'; readonly unsettled: boolean }
  | { readonly type: 'leaseLost' };

interface FailoverContext extends FailoverInput {
  readonly deadline: number;
  readonly tries: number;
  readonly triedAt: number;
  /** Tries that were begun after the deadline. Only a watch makes any. */
  readonly lateTries: number;
  /** Why the last try failed. */
  readonly failure: FailureKind | null;
  /** Whether a failed try may have taken effect. */
  readonly unsettled: boolean;
  readonly distrusted: readonly number[];
  /** The number of `compacted` failures since the last healthy stream. */
  readonly compactions: number;
  readonly unreadySince: number | null;
  /** The time to live of the lease, once it was renewed. The deadline is then its earliest end. */
  readonly ttlMs: number | null;
}

const { types, guard, act, delay } = rulesFor<{
  context: FailoverContext;
  event: (AttemptReport | { readonly type: 'start' }) & { readonly at: number };
  input: FailoverInput;
  message: never;
  emitted: FailoverEmitted;
}>();

/** Timers may fire a millisecond early. */
const isLate = ({ deadline }: FailoverContext, at: number): boolean => at + 1 >= deadline;

const guards = {
  isRefused: guard(({ failure }) => failure === 'refused'),
  isRefusedByAll: guard(
    ({ endpoints, distrusted, compactions }) => Math.max(distrusted.length, compactions) >= endpoints,
  ),
  isLeaseOver: guard((context, { at }) => context.ttlMs !== null && isLate(context, at)),
  isRenewedTooLate: guard('renewed', ({ triedAt }, { at, ttlMs }) => at >= triedAt + ttlMs),
  isTimeOver: guard((context, { at }) => {
    const { reconnectMs, lateTries, endpoints, unreadySince } = context;
    if (reconnectMs === null) return isLate(context, at);
    return lateTries >= endpoints || at - (unreadySince ?? at) >= Math.max(UNREADY_MS, reconnectMs);
  }),
  isEndOfRound: guard(({ tries, endpoints }) => tries % endpoints === 0),
};

const actions = {
  setDeadline: act(({ timeoutMs }, { at }) => ({ change: { deadline: at + timeoutMs } })),
  sendTry: act((context, { at }) => {
    const { endpoint, tries, lateTries, failure, unsettled } = context;
    return {
      change: { tries: tries + 1, triedAt: at, lateTries: lateTries + Number(isLate(context, at)) },
      emit: { type: 'try', endpoint, isNew: (failure === 'busy' || failure === 'aborted') && !unsettled },
    };
  }),
  noteFailure: act('failed', ({ endpoint, endpoints, unsettled, distrusted, compactions }, { kind, definite }) => ({
    change: {
      failure: kind,
      endpoint: (endpoint + 1) % endpoints,
      unsettled: kind !== 'aborted' && (unsettled || (kind !== 'refused' && !definite)),
      distrusted: kind === 'distrusted' ? [...new Set([...distrusted, endpoint])] : distrusted,
      compactions: compactions + Number(kind === 'compacted'),
    },
  })),
  noteEndOfStream: act('failed', ({ triedAt, compactions, unreadySince, reconnectMs }, { at, kind }) => {
    const wasHealthy = at - triedAt >= STABLE_MS || (kind !== 'unready' && kind !== 'compacted');
    return {
      change: {
        deadline: at + Number(reconnectMs),
        lateTries: 0,
        compactions: wasHealthy ? 0 : compactions,
        unreadySince: wasHealthy ? null : (unreadySince ?? at),
        distrusted: [],
      },
    };
  }),
  /** The store counts from after the renewal was sent, so the lease lasts at least until this deadline. */
  holdLease: act('renewed', ({ triedAt }, { ttlMs }) => ({
    change: { ttlMs, deadline: triedAt + ttlMs, tries: 0, unsettled: false, distrusted: [] },
  })),
  timeOut: act(() => ({ emit: { type: 'timedOut' } })),
  succeed: act(() => ({ emit: { type: 'succeeded' } })),
  giveUp: act(({ unsettled }) => ({ emit: { type: 'gaveUp', unsettled } })),
  loseLease: act(() => ({ emit: { type: 'leaseLost' } })),
};

const shortest = (...limits: number[]): number => Math.max(0, Math.min(MAX_TIMER_DELAY_MS, ...limits));

const timeLeft = ({ reconnectMs, deadline }: FailoverContext, at: number): number =>
  reconnectMs !== null ? MAX_TIMER_DELAY_MS : deadline - at;

const delays = {
  tryTimeout: delay((context, { at }) => {
    const { tryTimeoutMs, timeoutMs, ttlMs, endpoints } = context;
    // Leave a renewal enough time to try past a minority of unresponsive endpoints before the lease expires.
    const share = ttlMs === null ? timeoutMs : (ttlMs - ttlMs / RENEWALS) / Math.max(2, Math.ceil(endpoints / 2));
    return shortest(tryTimeoutMs, share, timeLeft(context, at));
  }),
  idleTimeout: delay((_, event) => shortest(event.type === 'heard' ? event.idleMs : 0)),
  rest: delay((context, { at }) => shortest(REST_MS, timeLeft(context, at))),
  renewal: delay(({ triedAt, ttlMs }, { at }) => shortest(triedAt + Number(ttlMs) / RENEWALS - at)),
};

/** One request, watch or keep-alive of a client, over all its tries. */
export const failoverMachine = setup({ types, guards, actions, delays }).createMachine({
  id: 'failover',
  context: ({ input: { endpoints, endpoint, reconnectMs, timeoutMs, tryTimeoutMs } }) => ({
    endpoints,
    endpoint,
    reconnectMs,
    timeoutMs,
    tryTimeoutMs,
    deadline: 0,
    tries: 0,
    triedAt: 0,
    lateTries: 0,
    failure: null,
    unsettled: false,
    distrusted: [],
    compactions: 0,
    unreadySince: null,
    ttlMs: null,
  }),
  initial: 'idle',
  states: {
    idle: { on: { start: { target: 'trying', actions: 'setDeadline' } } },
    trying: {
      entry: 'sendTry',
      after: { tryTimeout: { actions: 'timeOut' } },
      on: {
        answered: 'answered',
        heard: 'streaming',
        renewed: [
          { guard: 'isRenewedTooLate', target: 'leaseLost' },
          { target: 'holding', actions: 'holdLease' },
        ],
        failed: { target: 'failed', actions: 'noteFailure' },
      },
    },
    streaming: {
      after: { idleTimeout: { actions: 'timeOut' } },
      on: {
        heard: { target: 'streaming', reenter: true },
        failed: {
          target: 'failed',
          actions: ['noteEndOfStream', 'noteFailure'],
          description: "A watch's timeout counts from the end of its connection",
        },
      },
    },
    holding: { entry: 'succeed', after: { renewal: 'retrying' } },
    failed: {
      always: [
        { guard: 'isRefused', target: 'gaveUp' },
        { guard: 'isRefusedByAll', target: 'gaveUp' },
        { guard: 'isLeaseOver', target: 'leaseLost' },
        { guard: 'isEndOfRound', target: 'resting' },
        { target: 'retrying' },
      ],
    },
    resting: { after: { rest: 'retrying' } },
    retrying: {
      always: [
        { guard: 'isLeaseOver', target: 'leaseLost' },
        { guard: 'isTimeOver', target: 'gaveUp', description: 'A watch first tries each endpoint once more' },
        { target: 'trying' },
      ],
    },
    answered: { entry: 'succeed' },
    gaveUp: { entry: 'giveUp' },
    leaseLost: { entry: 'loseLease' },
  },
});
