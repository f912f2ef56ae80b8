import { asInspectionEvent } from '@synod/protocol/internal/observer';
import { IdleActionWatch } from '@synod/statechart/internal';
import { parseSync } from 'vite';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, enqueueActions, setup } from 'xstate';
import { actionsOf } from '../src/model/app/actions.ts';
import { AppLog, isAppEvent, type LoggedRun } from '../src/model/app/log.ts';
import { RunSteps } from '../src/model/app/run-steps.ts';
import { valueHistoryOf } from '../src/model/app/value-history.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { NODE_UP } from '../src/model/system/state.ts';
import { AppObserver } from '../src/record/observer.ts';
import { registerPlaces } from '../src/vite/register-places.ts';
import { observeApp } from './support/observed-app.ts';

const SOURCE = `const machine = setup({ actions: {
  add: assign(({ context }) => ({ count: context.count + 1 })),
  remove: assign({ count: ({ context }) => context.count - 1 }),
  rename: assign({ title: 'new' }),
  both: enqueueActions(({ enqueue }) => { enqueue('rename'); enqueue({ type: 'remove' }); }),
  track: () => {},
} }).createMachine({
  id: 'feed',
  context: { count: 0, title: 'old' },
  entry: [enqueueActions(({ enqueue }) => enqueue('add'))],
  on: {
    NAMED: { actions: enqueueActions(({ enqueue, event }) => event.names.forEach((name) => enqueue(name))) },
    INLINE: { actions: enqueueActions(({ enqueue }) => { enqueue.assign({ count: 7 }); enqueue.raise({ type: 'NEXT' }); }) },
    NEXT: { actions: enqueueActions(({ enqueue }) => enqueue('remove')) },
  },
});`;

function runOf(...events: { type: string; names?: string[] }[]) {
  const code = registerPlaces(SOURCE, 'feed.js', parseSync('feed.js', SOURCE).program, undefined);
  const define = new Function('setup', 'assign', 'enqueueActions', `${code}return machine;`);
  const { actor, records } = observeApp(define(setup, assign, enqueueActions) as AnyStateMachine);
  for (const event of events) actor.send(event);
  const trace = new TraceStore();
  const up = { ...records[0], type: 'note', code: NODE_UP, text: '' };
  trace.append([up, ...records].map((each) => JSON.stringify(each)));
  const log = new AppLog(trace);
  log.go();
  const steps = new RunSteps(trace, log.runs[0] as LoggedRun);
  const { writes, initial } = valueHistoryOf('feed@app', ['count'])(steps, trace.length, 20);
  return {
    actions: steps.run.entries.filter(isAppEvent).map(actionsOf),
    writers: [...writes, initial].map((write) =>
      write?.places.map(({ name, kind, position }) => `${name ?? kind}:${position.line}`),
    ),
  };
}

it.each(['Map', 'WeakMap', 'Object', 'Symbol'])('registers the places of a module that has its own %s', (name) => {
  const source = `function ${name}() {}\n${SOURCE}`;
  const code = registerPlaces(source, 'feed.js', parseSync('feed.js', source).program, undefined);
  const define = new Function('setup', 'assign', 'enqueueActions', `${code}return machine;`);
  expect(define(setup, assign, enqueueActions).id).toBe('feed');
});

const START = ['context:9', 'add:2', 'enqueueActions:10'];

it('names the actions that each step enqueued, with their lines', () => {
  expect(runOf({ type: 'NAMED', names: ['remove'] }, { type: 'NAMED', names: ['track', 'add'] })).toEqual({
    actions: [
      ['enqueueActions', 'remove'],
      ['enqueueActions', 'track', 'add'],
    ],
    writers: [['enqueueActions:12', 'add:2'], ['enqueueActions:12', 'remove:3'], START],
  });
});

it('names nested actions in order, and lists no writer of another field', () => {
  expect(runOf({ type: 'NAMED', names: ['both', 'track'] })).toEqual({
    actions: [['enqueueActions', 'both', 'rename', 'remove', 'track']],
    writers: [['enqueueActions:12', 'both:5', 'remove:3'], START],
  });
});

it('names inline actions, and keeps the writers of two microsteps apart', () => {
  expect(runOf({ type: 'INLINE' })).toEqual({
    actions: [['enqueueActions', 'assign', 'raise', 'enqueueActions', 'remove']],
    writers: [['enqueueActions:14', 'remove:3'], ['enqueueActions:13'], START],
  });
});

it('keeps no actions of an actor whose inspector is detached', async () => {
  const actions = [enqueueActions(({ enqueue }) => enqueue.stopChild('nobody'))];
  const observer = new AppObserver('app');
  let isAttached = true;
  const actor = createActor(createMachine({ on: { GO: { actions } } }), {
    inspect: (event) => isAttached && observer.next(asInspectionEvent(event)),
  });
  actor.start().send({ type: 'GO' });
  isAttached = false;
  actor.send({ type: 'GO' });
  await Promise.resolve();
  const watch = IdleActionWatch.of(actor);
  expect([watch?.takeEnqueued(), watch?.take()]).toEqual([[], []]);
});
