import { expect, it, vi } from 'vitest';
import { type AnyActorLogic, createMachine, fromPromise, stopChild } from 'xstate';
import { actorStatusText } from '../page/state/actor-status.ts';
import { applyRecords, emptySystem } from '../src/model/system/state.ts';
import { observeApp } from './support/observed-app.ts';

// The page's store needs a browser.
vi.mock('../page/state/leader-warnings.ts', () => ({ leaderWarningOf: () => undefined }));

const job = { initial: 'busy', states: { busy: { on: { GO: 'sent' } }, sent: { type: 'final' } } } as const;

it.each<[string, string, AnyActorLogic]>([
  ['a machine in its final state', 'done', createMachine(job)],
  ['a machine whose regions are all final', 'done', createMachine({ type: 'parallel', states: { a: job, b: job } })],
  ['a machine with one final region of two', 'stopped', createMachine({ type: 'parallel', states: { a: job, b: {} } })],
  ['a machine in a nested final state', 'stopped', createMachine({ initial: 'job', states: { job } })],
  ['a machine in a state that is only named done', 'stopped', createMachine({ initial: 'done', states: { done: {} } })],
  ['a resolved promise', 'done', fromPromise(() => Promise.resolve())],
  ['a pending promise', 'stopped', fromPromise(() => new Promise(() => {}))],
])('%s ends as %s', async (_, status, src) => {
  const parent = createMachine({ invoke: { id: 'child', src }, on: { STOP: { actions: stopChild('child') } } });
  const { actor, records } = observeApp(parent);
  actor.getSnapshot().children.child.send({ type: 'GO' });
  await Promise.resolve();
  actor.send({ type: 'STOP' });
  expect(actorStatusText(applyRecords(emptySystem, records).app?.actors['child@app'], true)).toBe(status);
});
