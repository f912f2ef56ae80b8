/** @module-tag slow */

import { fuzzRuns } from '@synod/test-support/fuzz';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type AnyStateMachine, createMachine, enqueueActions, raise, setup } from 'xstate';
import { type HostedActor, type StepTransaction, saveActor } from '../../src/hosting.ts';
import { deadline } from '../../src/time/deadline.ts';
import { createBoss } from './charts/boss.ts';
import { interpreted, start } from './hosted.ts';
import { machineOf, shapesWithHistory } from './random-chart.ts';

/** The stored record. For states that cannot be stored, the refusal and the whole snapshot. */
function stored(actor: HostedActor, { stopped }: StepTransaction): unknown {
  try {
    // The host does not see the assignments of XState's steps, so it copies their objects later, and may share fewer.
    return { ...saveActor('a', actor, {}, stopped), traits: undefined };
  } catch (error) {
    expect(error).toMatchObject({ code: 'NOT_SERIALISABLE', details: { place: 'value' } });
    return [String(error), actor.snapshot.machine.getPersistedSnapshot(actor.snapshot)];
  }
}

/** Returns all that a host learns from each step. The event `after` fires the oldest timer. */
function play(machine: AnyStateMachine, types: readonly string[]): unknown[] {
  const seen: unknown[] = [];
  const actor = start(machine);
  const note = (step: StepTransaction) => {
    const { hasChanged, emitted, microsteps, effects, triggers, failure } = step;
    const selected = triggers.map((each) => each.selected?.map(({ source, eventType }) => [source.id, eventType]));
    if (failure) actor.undo(step);
    seen.push([hasChanged, emitted, microsteps, selected, effects.map(({ kind }) => kind), String(failure?.error)]);
    seen.push(JSON.stringify(stored(actor, step)).replaceAll(/s:\d+|"stack":".*?[^\\]"/g, ''));
    if (!failure && effects.length > 0) note(actor.runEffects(step));
  };
  for (const type of types) {
    if (actor.snapshot.status !== 'active') break;
    const timer = type === 'after' && actor.timers[0];
    note(timer ? actor.fire(timer, () => timer.event) : actor.send({ type }));
  }
  return seen;
}

/** Returns the number of steps that it has compared. */
function compare(create: () => AnyStateMachine, types: readonly string[]): number {
  const expected = play(interpreted(create()), types);
  expect(play(create(), types)).toEqual(expected);
  return expected.length / 2;
}

const sequenceOf = (types: string) => fc.array(fc.constantFrom(...types.split(' ')), { maxLength: 16, size: 'max' });

it('a host sees the same steps of random charts, compiled or not', () => {
  let steps = 0;
  const property = fc.property(fc.noBias(shapesWithHistory), sequenceOf('A A B B C.x C.y D after'), (shape, types) => {
    steps += compare(() => machineOf(shape), types);
  });
  fc.assert(property, fuzzRuns(200));
  expect(steps).toBeGreaterThan(200);
});

it('a host sees the same steps of a machine with other actors, compiled or not', () => {
  let steps = 0;
  const sequence = sequenceOf('WORK WORK TICK TICK FAIL AGAIN STOP SPAWN UNSPAWN TELL LATER NOBODY MANY FEW after');
  const property = fc.property(sequence, (types) => {
    steps += compare(createBoss, types);
  });
  fc.assert(property, fuzzRuns(200));
  expect(steps).toBeGreaterThan(200);
});

it.each(['RAISE', 'ENQUEUE', 'INVALID'])('the host computes the delay of a compiled step: %s', (type) => {
  const create = () =>
    setup({ delays: { due: deadline(() => 5_000), none: () => Number.NaN } }).createMachine({
      on: {
        RAISE: { actions: raise({ type: 'DUE' }, { delay: 'due' }) },
        ENQUEUE: { actions: enqueueActions(({ enqueue }) => enqueue.raise({ type: 'DUE' }, { delay: 'due' })) },
        INVALID: { actions: raise({ type: 'DUE' }, { delay: 'none' }) },
      },
    });
  expect(String(play(create(), [type]))).toMatch(type === 'INVALID' ? '"none" of the machine' : '"dueAt":5000');
});

it('takes the steps of a machine with more configurations than it keeps', () => {
  const bit = (name: string) => ({ initial: '0', states: { 0: { on: { [name]: '1' } }, 1: { on: { [name]: '0' } } } });
  const names = [...'abcdefghijkl'];
  const states = Object.fromEntries(names.map((name) => [name, bit(name)]));
  const actor = start(createMachine({ type: 'parallel', states }));
  // A Gray code reaches each configuration once.
  for (let count = 1; count < 2 ** names.length; count++)
    actor.send({ type: names[Math.log2(count & -count)] as string });
  expect(Object.values(actor.snapshot.value).join('')).toBe('000000000001');
});
