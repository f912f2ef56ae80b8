/** @module-tag slow */

import { streamOf, type TraceRecord } from '@synod/protocol';
import { asInspectionEvent } from '@synod/protocol/internal/observer';
import { VirtualTimers } from '@synod/statechart/internal';
import { few } from '@synod/test-support/few';
import { EVENTS, type Outside } from '@synod/test-support/random-machine';
import { expect, it, vi } from 'vitest';
import { Actor, createActor, type InspectionEvent, StateMachine, StateNode } from 'xstate';
import { AppObserver } from '../src/record/observer.ts';
import { spiedMachine, spiedValues } from './support/spied-machine.ts';

// Random machines run with and without the inspector, and must do the same. SEEDS=2000 runs more of them.

const SEEDS = Number(process.env.SEEDS ?? few([15, 60]).at(-1));

/** Prints a value without calling its getters. */
function print(value: unknown): string {
  if (value instanceof Actor) return value.id.replace(/^x:\d+$/, 'root');
  if (value instanceof StateNode || value instanceof StateMachine) return value.id;
  if (typeof value === 'function') return 'function';
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value);
  if (value instanceof Set || Array.isArray(value)) return `[${[...value].map(print)}]`;
  return `{${Object.keys(value).map((key) => `${key}: ${print(Object.getOwnPropertyDescriptor(value, key)?.value)}`)}}`;
}

/**
 * Runs two actors of one machine, of which `observer` sees the first.
 * Returns all that they and their children did, in order.
 */
async function run(seed: number, observer?: AppObserver): Promise<readonly string[]> {
  const outside: Outside = { log: [], calls: new Map() };
  const note = (kind: string) => (value: unknown) => void outside.log.push(`${kind} ${print(value)}`);
  const machine = spiedMachine(seed, outside);
  const clock = new VirtualTimers();
  const random = streamOf(seed, 'steps');
  const actors = [observer, undefined].map((watcher) => {
    const inspect = (inspection: InspectionEvent) => {
      watcher?.next(asInspectionEvent(inspection));
      const { actorRef, event, snapshot } = Object(inspection);
      if (event) note(inspection.type)([actorRef, event, snapshot]);
    };
    const actor = createActor(machine, { input: spiedValues(outside), clock: clock as never, inspect });
    const next = () => {
      try {
        note('can')(actor.getSnapshot().can({ type: 'A' }));
      } catch (error) {
        note('cannot')(error);
      }
    };
    actor.subscribe({ next, error: note('error') });
    actor.on('*', note('emitted'));
    return actor.start();
  });
  for (let step = 0; step < 20; step++) {
    actors[random.chance(0.8) ? 0 : 1]?.send({ type: random.pick(EVENTS), ...spiedValues(outside) });
    for (const [input, call] of outside.calls)
      if (random.chance(0.3) && outside.calls.delete(input))
        call[random.chance(0.8) ? 'resolve' : 'reject'](spiedValues(outside));
    await new Promise(setImmediate);
    clock.advance(random.integer(0, 15));
  }
  for (const actor of actors) actor.stop();
  await new Promise(setImmediate);
  return outside.log;
}

it('random machines have the same events, snapshots and calls with and without the inspector', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const covered = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    const observer = new AppObserver('app');
    const records: TraceRecord[] = [];
    observer.subscribe((record) => records.push(JSON.parse(JSON.stringify(record))));
    const plain = await run(seed);
    const inspected = await run(seed, observer);
    const first = plain.findIndex((line, at) => line !== inspected[at]);
    expect(inspected[first], `seed ${seed}, line ${first}`).toBe(plain[first]);
    expect(inspected.length, `seed ${seed}`).toBe(plain.length);
    expect(records.filter((record) => record.type === 'note' && record.code === 'INSPECTION_FAILED')).toEqual([]);
    for (const record of records) {
      covered.add(record.type);
      for (const { condition, threw } of ('guards' in record && record.guards) || [])
        covered.add(threw ? 'threw' : condition);
    }
  }
  const guards = ['identity', 'clone', 'mutate', 'getters', 'whole', 'limit', 'alias', 'stateIn', 'threw'];
  const kinds = [...guards, 'send', 'emit', 'timer.fired', 'crash', 'drop', 'stop'];
  expect(kinds.filter((kind) => !covered.has(kind))).toEqual([]);
});
