import type { TraceRecord } from '@synod/protocol';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyEventObject,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  raise,
  sendParent,
  sendTo,
} from 'xstate';
import { causesOf } from '../src/model/app/causes.ts';
import { AppLog, type AppLogEntry, isAppEvent, type LoggedRun } from '../src/model/app/log.ts';
import { RunSteps } from '../src/model/app/run-steps.ts';
import { valueHistoryOf } from '../src/model/app/value-history.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { NODE_UP } from '../src/model/system/state.ts';
import { observeApp } from './support/observed-app.ts';

function stepsOf(records: readonly TraceRecord[], gapAt?: number): RunSteps {
  const trace = new TraceStore();
  const lines = [{ ...records[0], type: 'note', code: NODE_UP, text: '' }, ...records].map((each) =>
    JSON.stringify(each),
  );
  trace.append(lines.slice(0, gapAt));
  if (gapAt !== undefined) {
    trace.jump(trace.systemAt(gapAt));
    trace.append(lines.slice(gapAt));
  }
  const log = new AppLog(trace);
  log.go();
  return new RunSteps(trace, log.runs[0] as LoggedRun);
}

const nameOf = (step: AppLogEntry) => `${step.actor.replace('@app', '')} ${isAppEvent(step) ? step.type : 'start'}`;

function chainOf(records: readonly TraceRecord[], type: string, most = 20) {
  const steps = stepsOf(records);
  const effect = steps.run.entries.findLast((each) => isAppEvent(each) && each.type.startsWith(type)) as AppLogEntry;
  const { causes, origin } = causesOf(steps, effect, most);
  return [...causes.map(({ way, step }) => `${way}: ${nameOf(step)}`), origin?.origin];
}

const child = createMachine({
  on: {
    ASK: { actions: sendParent({ type: 'ANSWER' }) },
    LATER: { actions: sendParent({ type: 'ANSWER' }, { delay: 50 }) },
    CALL: { actions: ({ self }) => self._parent?.send({ type: 'ANSWER' }) },
  },
});

const parent = createMachine({
  id: 'parent',
  types: { events: {} as AnyEventObject },
  invoke: { id: 'child', src: child },
  on: {
    TELL: { actions: [sendTo('child', ({ event }) => ({ type: event.what })), sendTo('child', { type: 'NOISE' })] },
    SELF: { actions: [sendTo(({ self }) => self, { type: 'NOISE' }), sendTo(({ self }) => self, { type: 'ECHO' })] },
  },
  initial: 'idle',
  states: {
    idle: { on: { LOAD: 'loading', LISTEN: 'listening', TICK: 'ticking' } },
    loading: { invoke: { id: 'load', src: fromPromise(async () => 1), onDone: 'idle' } },
    listening: {
      invoke: { id: 'feed', src: fromCallback(({ sendBack }) => void setTimeout(sendBack, 5, { type: 'NEWS' })) },
    },
    ticking: { after: { 40: { target: 'ticking', reenter: true } } },
  },
});

async function runOf(event: { type: string; what?: string }, options = {}) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { actor, records } = observeApp(parent, options);
  actor.send(event);
  actor.send({ type: 'TELL', what: 'NOISE' });
  await vi.advanceTimersByTimeAsync(100);
  return records;
}

it.for([
  [{ type: 'TELL', what: 'ASK' }, 'ANSWER', ['sent: child ASK', 'sent: parent TELL']],
  [{ type: 'TELL', what: 'LATER' }, 'ANSWER', ['timer: child LATER', 'sent: parent TELL']],
  [{ type: 'TELL', what: 'CALL' }, 'ANSWER', ['called: child CALL', 'sent: parent TELL']],
  [{ type: 'SELF' }, 'ECHO', ['sent: parent SELF']],
  [{ type: 'LOAD' }, 'xstate.done', ['ended: load start', 'started: parent LOAD']],
  [{ type: 'LISTEN' }, 'NEWS', ['sent: feed start', 'started: parent LISTEN']],
  [{ type: 'TICK' }, 'xstate.after', ['timer: parent xstate.after.40.parent.ticking', 'timer: parent TICK']],
] as const)('finds the causes after %j, whatever came between', async ([event, effect, expected]) => {
  expect(chainOf(await runOf(event), effect)).toEqual([...expected, 'outside']);
});

it('names no origin for a chain that it has cut', async () => {
  expect(chainOf(await runOf({ type: 'TELL', what: 'ASK' }), 'ANSWER', 1)).toEqual(['sent: child ASK', undefined]);
});

it('names no cause that a filter or an earlier release did not record', async () => {
  const filter = ({ event }: { event?: { type: string } }) => event?.type !== 'ASK';
  expect(chainOf(await runOf({ type: 'TELL', what: 'ASK' }, { filter }), 'ANSWER')).toEqual(['unknown']);
  const old = (await runOf({ type: 'SELF' })).map((record) => ({ ...record, sentDuring: undefined }));
  expect(chainOf(old as TraceRecord[], 'ECHO')).toEqual(['unknown']);
});

const form = createMachine({
  id: 'form',
  types: { events: {} as AnyEventObject },
  context: { user: { age: 1, city: 'Leeds' }, password: 'first-secret' },
  on: {
    SET: { actions: assign({ user: ({ context, event }) => ({ ...context.user, ...event.user }) }) },
    RESET: { actions: raise({ type: 'SET', user: { age: 0 } }) },
    LOGIN: { actions: assign({ password: 'second-secret' }) },
  },
});

function historyOf(path: readonly string[], most = 20, hasGap = false) {
  const { actor, records } = observeApp(form);
  actor.send({ type: 'SET', user: { age: 2 } });
  const gapAt = records.length + 1;
  for (const event of [{ type: 'SET', user: { city: 'York' } }, { type: 'RESET' }, { type: 'LOGIN' }])
    actor.send(event);
  const steps = stepsOf(records, hasGap ? gapAt : undefined);
  const { writes, initial, hasMore } = valueHistoryOf('form@app', path)(steps, steps.trace.length, most);
  return {
    writes: writes.map(({ step, before, after }) => [nameOf(step), before, after]),
    initial: initial?.after,
    hasMore,
  };
}

it('lists only the steps that changed a nested value, and its initial value', () => {
  const writes = [
    ['form RESET', 2, 0],
    ['form SET', 1, 2],
  ];
  expect(historyOf(['user', 'age'])).toEqual({ writes, initial: 1 });
  expect(historyOf(['user', 'age'], 0)).toEqual({ writes: [], hasMore: true });
});

it('names no initial value after a gap', () => {
  expect(historyOf(['user', 'age'], 20, true)).toEqual({ writes: [['form RESET', 2, 0]] });
});

it('lists the writes of a secret without its value', () => {
  expect(historyOf(['password'])).toEqual({ writes: [['form LOGIN', '(secret)', '(secret)']], initial: '(secret)' });
});

it('keeps a history right while the run grows, and when an earlier part is asked for', () => {
  const { actor, records } = observeApp(form);
  for (const age of [2, 2, 3, 4]) actor.send({ type: 'SET', user: { age } });
  const steps = stepsOf(records);
  const history = valueHistoryOf('form@app', ['user', 'age']);
  const agesAfter = (count: number) =>
    history(steps, steps.run.entries[count]?.end ?? 0, 20).writes.map(({ before, after }) => `${before}>${after}`);
  expect([1, 2, 4, 3].map(agesAfter)).toEqual([['1>2'], ['1>2'], ['3>4', '2>3', '1>2'], ['2>3', '1>2']]);
});
