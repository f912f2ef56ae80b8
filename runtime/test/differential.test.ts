/** @module-tag slow */

import { streamOf } from '@synod/protocol';
import { activeStates, mayNeedActor, VirtualTimers } from '@synod/statechart/internal';
import { few } from '@synod/test-support/few';
import { EVENTS, type Outside, randomMachine } from '@synod/test-support/random-machine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type AnyActorRef, type AnyMachineSnapshot, createActor } from 'xstate';
import { type Actor, createMemoryStorage, createSystem, createVirtualClock, type System } from '../src/index.ts';

// Random machines run under `createActor` and under `spawn`, and must agree after each step.
// SEEDS=5000 runs more of them.

const SEEDS = Number(process.env.SEEDS ?? few([40, 120]).at(-1));
const input = { seed: 'own', colour: 'red' };

type Step = { send: { type: string } } | { wait: number } | { settle: 'resolve' | 'reject' };

function stepsOf(seed: number): Step[] {
  const random = streamOf(seed, 'steps');
  return Array.from({ length: 25 }, () =>
    random.pick<Step>([
      { send: { type: random.pick(EVENTS) } },
      { send: { type: random.pick(EVENTS), ...{ from: 'alice', to: 'bob', at: 'noon' } } },
      { wait: random.integer(1, 50) },
      random.chance(0.5) ? { send: { type: 'A' } } : { settle: random.chance(0.8) ? 'resolve' : 'reject' },
    ]),
  );
}

function viewOf(actor: Pick<AnyActorRef, 'getSnapshot'>): unknown {
  const {
    status,
    value,
    output,
    context = {},
    children = {},
    historyValue = {},
  }: AnyMachineSnapshot = actor.getSnapshot();
  const { parent: _, worker, ...data } = context;
  const history = Object.entries(historyValue).map(([id, states]) => [id, states.map((state) => state.id)]);
  const below = Object.entries<AnyActorRef>(status === 'active' ? children : {}).map(([id, child]) => [
    id,
    viewOf(child),
  ]);
  return { status, value, output, data, worker: worker?.id, history, children: Object.fromEntries(below) };
}

/**
 * Detects mutually exclusive active states, which XState enters on some transitions to history states. The persisted
 * state value has only one of them.
 */
const isIllegal = (snapshot: AnyMachineSnapshot): boolean =>
  activeStates(snapshot).length !== activeStates(snapshot.machine.resolveState(snapshot)).length;

function settle({ calls }: Outside, how: 'resolve' | 'reject'): void {
  const [first = ''] = [...calls.keys()].sort();
  calls.get(first)?.[how](first);
  calls.delete(first);
}

/** The results of each step under XState, up to its first error. `skipped`: the events that it does not get. */
async function underXState(seed: number, skipped: readonly number[]) {
  const outside = { log: [], calls: new Map() } as Outside;
  const clock = new VirtualTimers();
  const actor = createActor(randomMachine(seed, outside), { input, clock: clock as never });
  actor.subscribe({ error: () => {} });
  actor.start();
  const emitted: unknown[] = [];
  actor.on('*', (event) => emitted.push(event));
  const results = [];
  for (const [index, step] of [{ wait: 0 }, ...stepsOf(seed)].entries()) {
    if ('send' in step && !skipped.includes(index)) actor.send(step.send);
    if ('send' in step && actor.getSnapshot().status === 'error') return underXState(seed, [...skipped, index]);
    if ('settle' in step) settle(outside, step.settle);
    await new Promise(setImmediate);
    clock.advance('wait' in step ? step.wait : 0);
    if (actor.getSnapshot().status === 'error' || isIllegal(actor.getSnapshot())) break;
    results.push({
      step,
      isRefused: skipped.includes(index),
      view: viewOf(actor),
      emitted: emitted.splice(0),
      log: outside.log.splice(0),
    });
    if (actor.getSnapshot().status === 'done') break;
  }
  return results;
}

it.each([
  { mode: 'without persist', persist: false, restarts: 0 },
  { mode: 'with persist', persist: true, restarts: 0 },
  { mode: 'with persist and restarts', persist: true, restarts: 0.3 },
])('random machines behave as under createActor $mode', async ({ persist, restarts }) => {
  // XState warns of events for stopped actors.
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const covered = { steps: 0, refusals: 0, effects: 0, compiled: 0 };
  for (let seed = Number(process.env.SEED ?? 1); seed <= SEEDS; seed++) {
    const clock = createVirtualClock();
    const storage = createMemoryStorage();
    const random = streamOf(seed, 'restarts');
    const outside: Outside = { log: [], calls: new Map() };
    const machine = randomMachine(seed, outside);
    const emitted = [] as unknown[];
    let system!: System;
    let actor!: Actor;
    const start = async () => {
      system = await createSystem({ node: 'a', clock, storage, log: false });
      if (seed % 2 === 0) system.trace$.subscribe();
      actor = await system.spawn('m', machine, { input, persist });
      actor.on('*', (event) => emitted.push(event));
    };
    if (!mayNeedActor(machine)) covered.compiled++;
    for (const [index, expected] of (await underXState(seed, [])).entries()) {
      const { step } = expected;
      if (index === 0) await start();
      else if (random.chance(restarts)) {
        await system.kill();
        storage.crash();
        await start();
        outside.log.length = 0;
      }
      const outcome = 'send' in step ? await actor.dispatch(step.send).catch(({ code }) => code) : undefined;
      if ('settle' in step) settle(outside, step.settle);
      await clock.advance('wait' in step ? step.wait : 0);
      const actual = {
        step,
        isRefused: outcome === 'EVENT_REFUSED',
        view: viewOf(actor),
        emitted: emitted.splice(0),
        log: outside.log.splice(0),
      };
      // Ignore two expected differences. With persist, a subscriber also gets the initial events. Without it, the
      // actions before an error have run.
      if (index === 0) actual.emitted = expected.emitted;
      if (actual.isRefused && !persist) actual.log = [];
      expect(actual, `seed ${seed}, step ${index}`).toEqual(expected);
      covered.steps++;
      covered.refusals += Number(actual.isRefused);
      covered.effects += actual.log.length;
    }
    await system?.kill();
  }
  for (const count of Object.values(covered)) expect(count, JSON.stringify(covered)).toBeGreaterThan(SEEDS / 10);
});
