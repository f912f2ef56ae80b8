import { describe, expect, it } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  cancel,
  createMachine,
  enqueueActions,
  fromCallback,
  raise,
  SimulatedClock,
  sendTo,
  setup,
  spawnChild,
  stopChild,
} from 'xstate';
import { actionsOf } from '../src/model/app/actions.ts';
import { idleSentences } from '../src/model/app/idle-actions.ts';
import { eventLabel, outcomeOf } from '../src/model/app/outcome.ts';
import { defaultSettings } from '../src/model/spacetime/settings.ts';
import { SpaceTime } from '../src/model/spacetime/spacetime.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { previewOf } from '../src/model/values/shape.ts';
import { listedEvents } from './support/app-log.ts';
import { observeApp } from './support/observed-app.ts';
import { rowList } from './support/row-list.ts';

const idle = fromCallback(() => {});

function listOf(rows: number) {
  const app = observeApp(rowList);
  for (let count = 0; count < rows; count++) app.actor.send({ type: 'ADD' });
  return app;
}

describe("an actor's name", () => {
  it('is the same in contexts, payloads, actions and events, also after its stop', () => {
    const { actor, records, last } = listOf(3);
    expect(listedEvents(records).map(outcomeOf).at(-1)?.text).toContain('sets rows[2] to Actor row-3');
    actor.send({ type: 'TELL', at: 1, what: 'FINISH' });
    actor.send({ type: 'STOP', at: 2 });
    const events = listedEvents(records);
    expect(events.map(eventLabel)).toContain('row-2 done');
    expect(events.flatMap(actionsOf)).toEqual(expect.arrayContaining(['sendTo(row-2)', 'stopChild(row-3)']));
    actor.send({ type: 'SEE', deep: { rows: actor.getSnapshot().context.rows } });
    expect(previewOf(Object(last('receive').event).deep.rows)).toBe('[Actor row, Actor row-2, Actor row-3]');
  });

  it('tells apart the children of two parents, and follows a systemId', () => {
    const parent = createMachine({
      context: ({ spawn }) => ({ own: spawn(idle, { id: 'own' }) }),
      initial: 'off',
      states: {
        off: { on: { GO: 'on' } },
        on: { invoke: { id: 'poll', src: idle }, entry: sendTo('poll', { type: 'HI' }) },
      },
    });
    const { actor, records } = observeApp(
      createMachine({
        entry: assign(({ spawn }) => ({
          a: spawn(parent, { id: 'a' }),
          b: spawn(parent, { id: 'b', systemId: 'bee' }),
        })),
      }),
    );
    for (const child of Object.values(actor.getSnapshot().children)) Object(child).send({ type: 'GO' });
    expect(
      records.flatMap((each) =>
        each.type === 'spawn' && each.chart.id === '(machine)' ? previewOf(each.context) : [],
      ),
    ).toEqual(['{a: Actor a, b: Actor bee}', '{own: Actor own}', '{own: Actor own-2}']);
    expect(listedEvents(records).flatMap(actionsOf)).toEqual(
      expect.arrayContaining(['sendTo(poll)', 'spawnChild(poll-2)', 'sendTo(poll-2)']),
    );
  });

  it('is the id in the records of earlier releases', () => {
    expect(previewOf({ $: 'actor', text: 'x:3' })).toBe('Actor x:3');
  });
});

describe('an action without an effect', () => {
  function reported(machine: AnyStateMachine, ...steps: (string | number)[]) {
    const clock = new SimulatedClock();
    const { actor, records } = observeApp(machine, {}, { clock });
    for (const step of steps) typeof step === 'string' ? actor.send({ type: step }) : clock.increment(step);
    const texts = records.flatMap((each) => (each.type === 'transition' ? (each.idleActions ?? []) : []));
    return { texts: texts.map(idleSentences), records };
  }

  it('is a stopChild with an unknown id, however it is written, and its function runs once', () => {
    let calls = 0;
    const machine = setup({ actors: { idle }, actions: { named: stopChild('b') } }).createMachine({
      entry: [stopChild('early'), spawnChild('idle', { id: 'kid' })],
      on: {
        GO: {
          actions: [
            'named',
            stopChild(() => `c${++calls}`),
            enqueueActions(({ enqueue }) => {
              enqueue.stopChild('kid');
              enqueue.stopChild('kid');
            }),
          ],
        },
      },
    });
    expect(reported(machine, 'GO').texts).toEqual([
      'stopChild("early") stopped nobody. No child is running.',
      'stopChild("b") stopped nobody. Running children: kid.',
      'stopChild("c1") stopped nobody. Running children: kid.',
      'stopChild("kid") stopped nobody. No child is running.',
    ]);
    expect(calls).toBe(1);
  });

  it('is a stopChild with the reference of a stopped actor, or with none', () => {
    const { actor, records } = listOf(2);
    for (const at of [1, 1, 5]) actor.send({ type: 'STOP', at });
    const running = `Running children: row (id "${actor.getSnapshot().context.rows[0].id}").`;
    expect(
      listedEvents(records)
        .slice(2)
        .map((event) => outcomeOf(event).detail),
    ).toEqual([
      '',
      `stopChild(Actor row-2) stopped nobody. ${running}`,
      `stopChild(undefined) stopped nobody. ${running}`,
    ]);
  });

  const timers = createMachine({
    on: {
      SET: { actions: raise({ type: 'RING' }, { id: 'RING', delay: 10 }) },
      SET_WITHOUT_ID: { actions: raise({ type: 'RING' }, { delay: 10 }) },
      CANCEL: { actions: cancel(() => 'RING') },
      BOTH: {
        actions: enqueueActions(({ enqueue }) => {
          enqueue.raise({ type: 'RING' }, { id: 'RING', delay: 10 });
          enqueue.cancel('RING');
        }),
      },
    },
  });

  it.each([
    [['CANCEL'], 1, 0],
    [['SET', 'CANCEL'], 0, 1],
    [['SET', 'CANCEL', 'CANCEL'], 1, 1],
    [['SET', 10, 'CANCEL'], 1, 0],
    [['SET_WITHOUT_ID', 'CANCEL'], 1, 0],
    [['BOTH'], 0, 1],
  ])('is a cancel without a pending timer: %j', (steps, idleCount, cancelled) => {
    const { texts, records } = reported(timers, ...steps);
    expect(texts).toEqual(
      Array(idleCount).fill('cancel("RING") had no effect: no pending timer of this actor has that id.'),
    );
    expect(records.filter(({ type }) => type === 'timer.cancelled')).toHaveLength(cancelled);
  });

  it("is never one of XState's own", () => {
    const machine = createMachine({
      context: { left: false },
      initial: 'a',
      states: {
        a: { invoke: { id: 'kid', src: idle }, exit: [stopChild('kid'), assign({ left: true })], after: { 10: 'b' } },
        b: { invoke: { src: createMachine({ type: 'final' }), onDone: 'c' } },
        c: { type: 'final' },
      },
    });
    const { texts, records } = reported(machine, 10);
    expect(records.some((each) => each.type === 'transition' && each.state === 'b')).toBe(true);
    expect(texts).toEqual([]);
  });
});

it.each([3, 40])('Sequence names every event in view, in a burst of %i children', (rows) => {
  const { actor, records } = listOf(rows);
  for (let at = 0; at < rows; at++) actor.send({ type: 'TELL', at, what: 'PING' });
  const trace = new TraceStore();
  trace.append(records.map((record) => JSON.stringify(record)));
  const diagram = new SpaceTime(trace, { settings: { ...defaultSettings, by: 'actor', axis: 'order', isApp: true } });
  diagram.shown = { ...diagram.shown, cursor: trace.length };
  diagram.resize(440, 500);
  diagram.grow();
  const texts: string[] = [];
  const skip = () => {};
  const pen = { text: (text: string) => texts.push(text), within: (...given: unknown[]) => Object(given.at(-1))() };
  const { arrows } = diagram.draw(new Proxy(pen, { get: (_, key) => Reflect.get(pen, key) ?? skip }) as never);
  expect(arrows).toBeGreaterThanOrEqual(6);
  expect(texts.filter((text) => /^(PING|AMOUNT_OF_THE_ROW_CHANGED)$/.test(text))).toHaveLength(arrows);
  expect(texts.filter((text) => text === 'TELL').length).toBeGreaterThanOrEqual(3);
});
