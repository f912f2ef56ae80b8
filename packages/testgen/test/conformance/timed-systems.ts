import { type AnyEventObject, type AnyStateMachine, assign, createMachine, emit, enqueueActions } from 'xstate';
import type { Adapter, ExploreOptions } from '../../src/index.ts';

/** A system's limit is wrong by `lateMs`. With `refreshes`, a request restarts a time that it should keep. */
export interface Fault {
  readonly lateMs: number;
  readonly refreshes?: boolean;
}

export interface TimedSystem {
  readonly model: AnyStateMachine;
  readonly values?: ExploreOptions['values'];
  /** Returns a function that answers an event at a time. */
  create(fault: Fault): (event: AnyEventObject, now: number) => unknown;
}

export const adapterOf =
  ({ create }: TimedSystem, fault: Fault): Adapter =>
  () => {
    const handle = create(fault);
    let now = Date.UTC(2026, 0, 7, 12);
    let answers: unknown[] = [];
    return {
      deadlineMs: 0,
      start() {},
      wait(ms) {
        [now, answers] = [now + ms, []];
      },
      send(event) {
        answers = [handle(event, now) ?? []].flat();
      },
      observe: () => ({ emitted: answers.map((value) => ({ type: 'answer', value })) }),
    };
  };

const answer = (value: unknown) => ({ type: 'answer', value });
const seconds = () => Math.floor(Date.parse(new Date().toISOString()) / 1_000);
const recent = (times: number[]) => times.filter((at) => performance.now() - at < 60_000);

/** A system that stores a time on SET, and judges it on GET. */
const stored =
  (judge: (then: number, now: number) => unknown): TimedSystem['create'] =>
  ({ lateMs, refreshes }) => {
    let then = 0;
    return ({ type }, now) => {
      const result = type === 'GET' ? then > 0 && judge(then, now - lateMs) : undefined;
      if (type === 'SET' || (result && refreshes)) then = now;
      return result;
    };
  };

export const cache: TimedSystem = {
  model: createMachine({
    context: { at: 0 },
    on: {
      SET: { actions: assign({ at: () => Date.now() }) },
      GET: [
        { guard: ({ context }) => context.at !== 0 && Date.now() - context.at < 5_001, actions: emit(answer(true)) },
        { actions: emit(answer(false)) },
      ],
    },
  }),
  create: stored((then, now) => now <= then + 5_000),
};

const tokenInSeconds: TimedSystem = {
  model: createMachine({
    context: { exp: 0 },
    on: {
      SET: { actions: assign({ exp: () => seconds() + 900 }) },
      GET: { actions: emit(({ context }) => answer(seconds() <= context.exp)) },
    },
  }),
  create: stored((then, now) => now < then - (then % 1_000) + 901_000),
};

const feePerHour: TimedSystem = {
  model: createMachine({
    context: { at: 0 },
    on: {
      SET: { actions: assign({ at: () => Date.now() }) },
      GET: { actions: emit(({ context: { at } }) => answer(at ? 1 + Math.floor((Date.now() - at) / 3.6e6) : false)) },
    },
  }),
  create: stored((then, now) => 1 + Math.trunc(Math.max(0, now - then) / 3.6e6)),
};

const entriesModel = createMachine({
  types: {} as { context: { entries: { key: string; until: number }[] }; events: AnyEventObject },
  context: { entries: [] },
  on: {
    SET: {
      guard: ({ event }) => typeof event.key === 'string' && Number.isInteger(event.ttl) && event.ttl > 0,
      actions: assign({
        entries: ({ context, event }) => [
          ...context.entries.filter(({ key }) => key !== event.key),
          { key: event.key, until: Date.now() + 1_000 * event.ttl },
        ],
      }),
    },
    GET: {
      actions: emit(({ context, event }) =>
        answer(context.entries.some(({ key, until }) => key === event.key && Date.now() < until)),
      ),
    },
  },
});

const lifetimePerEntry: TimedSystem = {
  values: {
    events: {
      SET: [
        { key: 'a', ttl: 30 },
        { key: 'b', ttl: 7 },
      ],
      GET: [{ key: 'a' }, { key: 'b' }],
    },
  },
  model: entriesModel,
  create({ lateMs, refreshes }) {
    const entries = new Map<string, { at: number; ttl: number }>();
    return ({ type, key, ttl }, now) => {
      if (type === 'SET' && typeof key === 'string' && Number.isInteger(ttl) && ttl > 0)
        entries.set(key, { at: now, ttl });
      if (type === 'SET') return undefined;
      const entry = entries.get(key);
      if (!entry || now - entry.at >= 1_000 * entry.ttl + lateMs) return false;
      if (refreshes) entry.at = now;
      return true;
    };
  },
};

const slidingWindow: TimedSystem = {
  model: createMachine({
    context: { times: [] as number[] },
    on: {
      REQUEST: {
        guard: ({ context }) => recent(context.times).length < 5,
        actions: [
          assign({ times: ({ context }) => [...recent(context.times), performance.now()] }),
          emit(answer(true)),
        ],
      },
    },
  }),
  create({ lateMs, refreshes }) {
    const log: number[] = [];
    return (_, now) => {
      const isAllowed = log.length < 5 || now - Number(log.at(-5)) >= 60_000 + lateMs;
      if (isAllowed || refreshes) log.push(now);
      return isAllowed || undefined;
    };
  },
};

const tokenBucket: TimedSystem = {
  model: createMachine({
    context: { tokens: 3, at: 0 },
    on: {
      TAKE: {
        actions: enqueueActions(({ context, enqueue }) => {
          const tokens = Math.min(3, context.tokens + (Date.now() - context.at) / 2_048);
          if (tokens < 1) return;
          enqueue.assign({ tokens: tokens - 1, at: Date.now() });
          enqueue.emit(answer(true));
        }),
      },
    },
  }),
  create({ lateMs, refreshes }) {
    const cost = 2_048 + Math.min(lateMs, 1e14);
    let fullAt = 0;
    return (_, now) => {
      const isAllowed = fullAt - now <= 2 * cost;
      if (isAllowed) fullAt = Math.max(fullAt, now) + cost;
      else if (refreshes) fullAt = now + 3 * cost;
      return isAllowed || undefined;
    };
  },
};

export const TIMED_SYSTEMS = { cache, tokenInSeconds, feePerHour, lifetimePerEntry, slidingWindow, tokenBucket };
