/** @module-tag slow */

import { setTimeout as wait } from 'node:timers/promises';
import { createInspector } from '@statelyai/inspect';
import { gameMachine } from '@synod/examples/game';
import { mediaPlayerMachine } from '@synod/examples/media-player';
import { trafficLightMachine } from '@synod/examples/traffic-light';
import type { TraceRecord } from '@synod/protocol';
import { asInspectionEvent } from '@synod/protocol/internal/observer';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, createActor, SimulatedClock } from 'xstate';
import { AppObserver } from '../src/record/observer.ts';
import { readStatelyFrame } from '../src/record/stately/frames.ts';
import { StatelyTranslator } from '../src/record/stately/translator.ts';
import { shopMachine } from './support/apps.ts';

interface Case {
  readonly what: string;
  readonly machine: AnyStateMachine;
  readonly input?: object;
  /** A number advances the clock by that many milliseconds. */
  readonly events: readonly (AnyEventObject | number)[];
  /** Events that the machine raises, which the library does not report. */
  readonly raised?: RegExp;
}

const types = (...names: string[]) => names.map((type) => ({ type }));

const CASES: readonly Case[] = [
  {
    what: 'invocations, guards and always',
    machine: shopMachine,
    events: [{ type: 'ADD', items: 1 }, { type: 'ADD', items: 9 }, ...types('PAY', 'PAY', 'CANCEL'), 60_000],
    raised: /#COUNT/,
  },
  {
    what: 'parallel regions',
    machine: mediaPlayerMachine,
    input: { url: 'x' },
    events: [...types('PLAY', 'PAUSE', 'MUTE', 'UNMUTE'), { type: 'TIME', position: 100 }, { type: 'RATE', rate: 9 }],
  },
  {
    what: 'deep and shallow history',
    machine: gameMachine,
    events: [
      ...types('START', 'DOOR', 'JUMP', 'LAND', 'PAUSE', 'RESUME', 'RESTART_LEVEL', 'FLAG'),
      { type: 'COIN', worth: 1 },
    ],
  },
  {
    what: 'delays',
    machine: trafficLightMachine,
    events: [...types('BUTTON', 'POWER_OUTAGE', 'POWER_RESTORED'), 3_000, 5_000, 8_000, 10_000],
    raised: /#(CARS_STOPPED|CROSSING_CLEAR)/,
  },
];

it.each(CASES)('inferred transitions match the real ones: $what', async (each) => {
  const sequence = fc.array(fc.constantFrom(...each.events), { minLength: 30, maxLength: 30 });
  let steps = 0;
  for (const run of fc.sample(sequence, 30)) {
    const { taken, inferred } = await watchTwice(each, run);
    expect(inferred).toEqual(taken);
    steps += taken.filter(({ transitions }) => transitions.length > 0).length;
  }
  expect(steps).toBeGreaterThan(100);
});

/** Traces one run twice: directly from XState, and inferred from `@statelyai/inspect`. */
async function watchTwice({ machine, input, raised }: Case, run: readonly (AnyEventObject | number)[]) {
  const reported: TraceRecord[] = [];
  const guessed: TraceRecord[] = [];
  const observer = new AppObserver('a');
  observer.subscribe((record) => reported.push(record));
  const translator = new StatelyTranslator('a', (record) => guessed.push(record));
  // Send whole definitions, since truncated transitions cannot be inferred.
  const options = { serializationDepthLimit: 40 };
  const inspector = createInspector(
    { send: (frame) => translator.take(readStatelyFrame(JSON.stringify(frame))) },
    options,
  );
  const clock = new SimulatedClock();
  const actor = createActor(machine, {
    input,
    clock,
    inspect: (event) => {
      observer.next(asInspectionEvent(event));
      inspector.inspect.next?.(event);
    },
  }).start();
  for (const event of run) {
    if (actor.getSnapshot().status !== 'active') break;
    if (typeof event === 'number') clock.increment(event);
    else actor.send(event);
    await null;
  }
  if (actor.getSnapshot().status === 'active') actor.stop();
  // The library sends each frame from its own timer, in order.
  await wait(0);
  await expect.poll(() => guessed.filter(({ type }) => type === 'stop' || type === 'crash').length).toBeGreaterThan(0);
  return { taken: macrosteps(reported, raised), inferred: macrosteps(guessed) };
}

/** The events that the root actor processed, with their transitions. */
function macrosteps(records: readonly TraceRecord[], raised?: RegExp) {
  const steps: { event: string; transitions: string[] }[] = [];
  const root = records.find((record) => record.type === 'spawn')?.actor;
  for (const record of records) {
    if (record.type === 'receive' && record.actor === root) steps.push({ event: record.event.type, transitions: [] });
    if (record.type === 'transition' && record.actor === root && record.event !== 'xstate.init')
      steps.at(-1)?.transitions.push(...record.transitions.filter((ref) => !raised?.test(ref)));
  }
  return steps;
}
