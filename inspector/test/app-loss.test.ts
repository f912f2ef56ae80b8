import type { TraceRecord } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { AppLog, isAppEvent } from '../src/model/app/log.ts';
import { describeLoss } from '../src/model/app/loss.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { applyRecords, connectionRecord, emptySystem } from '../src/model/system/state.ts';
import { observeApp } from './support/observed-app.ts';

const ABOUT = { from: 'createSynodInspector', run: '1' };
const UP = connectionRecord('app', true, ABOUT);
const { actor, records } = observeApp(createMachine({ id: 'pad' }));
const started = records.length;
actor.send({ type: 'MOVE' });
const linesOf = (all: readonly object[]) => all.map((record) => JSON.stringify(record));
const moves = (count: number) => Array.from({ length: count }, () => records.slice(started)).flat();
const systemAfter = (all: readonly TraceRecord[]) => applyRecords(emptySystem, all);

function read(trace: TraceStore, log = new AppLog(trace)) {
  log.go();
  log.go();
  const [run] = log.runs;
  return { notice: run?.loss && describeLoss(run.loss), kept: run?.entries.filter(isAppEvent).length ?? 0 };
}

function storeOf(all: readonly object[], options = {}) {
  const trace = new TraceStore(options);
  trace.append(linesOf(all));
  return trace;
}

it('a whole run has no notice', () => {
  expect(read(storeOf([UP, ...records]))).toEqual({ notice: undefined, kept: 1 });
});

it('counts the events that the log drops', () => {
  const trace = storeOf([UP, ...records, ...moves(21_233)]);
  expect(read(trace)).toEqual({ notice: '1,234 earlier events were dropped.', kept: 20_000 });
});

const SOME = 'Some earlier events were dropped.';
const SKIPPED = { ...records[0], type: 'note', code: 'TRACE_SKIPPED', text: '' };

it.each([
  ['the app', storeOf([UP, SKIPPED, ...records])],
  ['the server, or a page before it was saved', storeOf(moves(1), { base: systemAfter([UP, ...records]) })],
  ['an earlier server', storeOf([UP, ...records.map((record) => ({ ...record, seq: record.seq + 9 }))])],
])('reports events that were dropped by %s', (_, trace) => {
  expect(read(trace).notice).toBe(SOME);
});

it('reports events that a slow page has missed, or has evicted unread', () => {
  const slow = storeOf([UP, ...records]);
  slow.jump(systemAfter([UP, ...records]));
  slow.append(linesOf(moves(1)));
  expect(read(slow).notice).toBe(SOME);

  const small = storeOf([UP, ...records], { maxBytes: 1 });
  const log = new AppLog(small);
  log.go();
  small.append(linesOf(moves(5_000)));
  expect(read(small, log).notice).toBe('At least 1 earlier event was dropped.');
});

it('doubts a run that was disconnected, but not a new run', () => {
  const first = [UP, ...records, connectionRecord('app', false, ABOUT)];
  expect(read(storeOf([...first, UP])).notice).toContain('disconnected');
  expect(read(storeOf([...first, connectionRecord('app', true, { ...ABOUT, run: '2' })])).notice).toBeUndefined();
});
