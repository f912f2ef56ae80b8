/** @module-tag slow */

import { isSynodError, streamOf } from '@synod/protocol';
import { activeStates, VirtualTimers } from '@synod/statechart/internal';
import { few, SEED } from '@synod/test-support/few';
import { EVENTS, type Outside, randomMachine } from '@synod/test-support/random-machine';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
  createMachine,
  sendParent,
} from 'xstate';
import { type StoredMachine, storedMachine } from '../src/index.ts';
import { eagerMachine } from './eager-machine.ts';

// Random machines run under `createActor` and under `storedMachine`, and must agree after each step.
// SEEDS=1000 runs more of them, and prints what they have covered.

const SEEDS = Number(process.env.SEEDS ?? few([40, 150]).at(-1));
const input = { seed: 'own', colour: 'red' };
const NO_CLOCK = { setTimeout: () => 0, clearTimeout() {} };

type Step = { send: { type: string } } | { wait: number } | { settle: 'resolve' | 'reject' };

function stepsOf(seed: number): Step[] {
  const random = streamOf(seed, 'steps');
  const steps = Array.from({ length: 25 }, () =>
    random.pick<Step>([
      { send: { type: random.pick(EVENTS) } },
      { send: { type: random.pick(EVENTS), ...{ from: 'alice', to: 'bob', at: 'noon' } } },
      { wait: random.integer(1, 50) },
      random.chance(0.3) ? { send: { type: 'A' } } : { settle: random.chance(0.8) ? 'resolve' : 'reject' },
    ]),
  );
  return [{ wait: 0 }, ...steps];
}

/** A stored machine refuses callbacks, so this child takes the place of the random machine's one. */
const echo = createMachine({
  initial: 'even',
  states: {
    even: { on: { ECHO: 'odd' } },
    odd: { on: { ECHO: { target: 'even', actions: sendParent({ type: 'B' }) } } },
  },
});

type Generate = (seed: number, outside: Outside) => AnyStateMachine;

const nestedMachine: Generate = (seed, outside) => randomMachine(seed, outside).provide({ actors: { echo } });

function viewOf(snapshot: AnyMachineSnapshot): unknown {
  const { status, value, output, context = {}, children = {}, historyValue = {} } = snapshot;
  const { parent: _, worker, ...data } = context;
  const history = Object.entries(historyValue).map(([id, states]) => [id, states.map((state) => state.id)]);
  const running = Object.entries<AnyActorRef>(status === 'active' ? children : {});
  const below = running.map(([id, child]) => [id, viewOf(child.getSnapshot())]);
  return {
    status,
    value,
    output,
    data,
    // XState restores no reference to a stopped child.
    worker: running.find(([, child]) => child === worker)?.[0],
    history: Object.fromEntries(history),
    children: Object.fromEntries(below),
  };
}

/** XState enters mutually exclusive states on some transitions to history states. A state value has only one. */
const isIllegal = (snapshot: AnyMachineSnapshot): boolean =>
  activeStates(snapshot).length !== activeStates(snapshot.machine.resolveState(snapshot)).length;

/** The actions and the calls of promises, in their order. A later step aborts no promise. */
const actionsIn = (log: readonly string[]) => log.filter((line) => !line.startsWith('abort '));

/** The results of each step under XState, up to its first error. `skipped`: the events that it does not get. */
async function underXState(machineOf: Generate, seed: number, skipped: readonly number[]) {
  const outside: Outside = { log: [], calls: new Map() };
  const clock = new VirtualTimers();
  const actor = createActor(machineOf(seed, outside), { input, clock: clock as never });
  const emitted: unknown[] = [];
  actor.subscribe({ error: () => {} });
  actor.on('*', (event) => emitted.push(event));
  actor.start();
  const results = [];
  for (const [index, step] of stepsOf(seed).entries()) {
    const [settled = ''] = [...outside.calls.keys()].sort();
    if ('send' in step && !skipped.includes(index)) actor.send(step.send);
    if ('send' in step && actor.getSnapshot().status === 'error')
      return underXState(machineOf, seed, [...skipped, index]);
    if ('settle' in step) settle(outside, settled, step.settle);
    await new Promise(setImmediate);
    clock.advance('wait' in step ? step.wait : 0);
    const snapshot = actor.getSnapshot();
    if (snapshot.status === 'error' || isIllegal(snapshot)) break;
    const outcome = {
      isRefused: skipped.includes(index),
      // A later step may change the context in place.
      view: structuredClone(viewOf(snapshot)),
      emitted: emitted.splice(0),
      actions: actionsIn(outside.log.splice(0)),
    };
    results.push({ step, settled, running: [...outside.calls.keys()], outcome });
    if (snapshot.status === 'done') break;
  }
  return results;
}

function settle({ calls }: Outside, name: string, how: 'resolve' | 'reject'): void {
  calls.get(name)?.[how](name);
  calls.delete(name);
}

/** Orders the keys as PostgreSQL's jsonb does. */
function likeJsonb(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || !value || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1)));
}

/** One row as JSON text, and an app that wakes it on time. The app does not wait for the effects. */
class App {
  json = '';
  now = 1_000_000;
  wakeAt: number | null = null;
  timers = 0;
  readonly emitted: unknown[] = [];
  readonly errors: unknown[] = [];
  readonly options = { defer: (effects: () => Promise<void>) => void effects() };
  readonly stored: StoredMachine;
  #revision = 0;

  constructor(machine: AnyStateMachine, reordersKeys: boolean) {
    this.stored = storedMachine({
      uncheckedShape: true,
      machine,
      now: () => this.now,
      onError: (error) => this.errors.push(error),
      load: () => ({ snapshot: this.json ? JSON.parse(this.json) : null, revision: this.#revision }),
      save: (_, { snapshot, wakeAt, emitted, event }, revision) => {
        if (revision !== this.#revision) return false;
        this.#revision++;
        this.json = JSON.stringify(snapshot, reordersKeys ? likeJsonb : undefined);
        this.wakeAt = wakeAt;
        this.emitted.push(...emitted);
        this.timers += Number(!!event?.type.startsWith('xstate.after'));
        return true;
      },
    }) as StoredMachine;
  }

  async wait(ms: number): Promise<void> {
    const end = this.now + ms;
    await new Promise(setImmediate);
    while (this.wakeAt !== null && this.wakeAt <= end) {
      const revision = this.#revision;
      this.now = Math.max(this.now, this.wakeAt);
      await this.stored.wake('1', this.options);
      await new Promise(setImmediate);
      expect(this.#revision, 'a wake at wakeAt stores a step').toBeGreaterThan(revision);
    }
    this.now = end;
  }
}

/** Restores a row with plain XState. It is not started, so it has no effects. */
const plainActorOf = (machineOf: Generate, seed: number, json: string) =>
  createActor(machineOf(seed, { log: [], calls: new Map() }), { snapshot: JSON.parse(json), clock: NO_CLOCK });

/** A random machine may set a timer that it ignores. A row of plain XState does not say which timers have fired. */
const isExpectedWarning = (text: string, isPlain: boolean): boolean =>
  text.includes('no transition takes its delayed event') || (isPlain && text.includes('it may have fired already'));

const newCoverage = () => ({
  steps: 0,
  refusals: 0,
  actions: 0,
  // The lines of the log that begin with these words.
  call: 0,
  snapshot: 0,
  answer: 0,
  refusedChanges: 0,
  emitted: 0,
  timers: 0,
  results: 0,
  withChildren: 0,
  withHistory: 0,
  reordered: 0,
  plainReads: 0,
  plainWrites: 0,
});

async function compare(machineOf: Generate, seed: number, covered: ReturnType<typeof newCoverage>): Promise<void> {
  const random = streamOf(seed, 'rows');
  const outside: Outside = { log: [], calls: new Map() };
  const reordersKeys = random.chance(0.5);
  const app = new App(machineOf(seed, outside), reordersKeys);
  const { stored, options } = app;
  let isPlain = false;
  for (const [index, { step, settled, running, outcome }] of (await underXState(machineOf, seed, [])).entries()) {
    const place = `${machineOf.name}, seed ${seed}, step ${index}`;
    let isRefused = false;
    if (index === 0) await stored.create('1', input, options);
    if ('send' in step)
      await stored.send('1', step.send, options).catch((error) => {
        if (error.code !== 'EVENT_REFUSED') throw error;
        isRefused = true;
      });
    if ('settle' in step) settle(outside, settled, step.settle);
    await app.wait('wait' in step ? step.wait : 0);
    // The only difference that is allowed is one that Synod reports.
    if (app.errors.some((each) => isSynodError(each, 'CONTEXT_MUTATED'))) {
      expect(
        outside.log.some((line) => line.startsWith('changes ')),
        place,
      ).toBe(true);
      covered.refusedChanges++;
      return;
    }
    const { json } = app;
    const { snapshot, error } = await stored.wake('1', options);
    if (!isPlain) expect(app.json, `${place}, a wake without work saves nothing`).toBe(json);
    const actions = actionsIn(outside.log.splice(0));
    expect({ isRefused, view: viewOf(snapshot), emitted: app.emitted.splice(0), actions }, place).toEqual(outcome);
    expect([...outside.calls.keys()], place).toEqual(expect.arrayContaining(running));
    if (running.length === 0) expect(app.wakeAt ?? 0, `${place}, no claim is left`).toBeLessThan(app.now + 1_000);
    const errors = app.errors.filter((each) => !isExpectedWarning(String(each), isPlain));
    expect({ error, errors }, place).toEqual({ error: null, errors: [] });
    app.errors.length = 0;
    isPlain = false;

    const sources = Object.values<AnyActorRef>(snapshot.children).map(({ src }) => src);
    covered.steps++;
    covered.refusals += Number(isRefused);
    covered.actions += actions.length;
    for (const kind of ['call', 'snapshot', 'answer'] as const)
      covered[kind] += actions.filter((line) => line.startsWith(`${kind} `)).length;
    covered.emitted += outcome.emitted.length;
    covered.results += Number('settle' in step && settled !== '');
    covered.withChildren += Number(sources.some((src) => src !== 'call'));
    covered.withHistory += Number(Object.keys(snapshot.historyValue ?? {}).length > 0);
    covered.reordered += Number(reordersKeys);

    // XState loses track of a running child if it invokes its id again. Such a child is stored under another id.
    if (!random.chance(0.4) || app.json.includes('"unlisted"')) continue;
    const plain = plainActorOf(machineOf, seed, app.json);
    expect(viewOf(plain.getSnapshot()), `${place}, read by XState`).toEqual(outcome.view);
    covered.plainReads++;
    // Plain XState stores no timers, no claims, and not the reference to its parent that `child` has.
    if (app.wakeAt !== null || sources.includes('child')) continue;
    isPlain = true;
    app.json = JSON.stringify(plain.getPersistedSnapshot());
    covered.plainWrites++;
  }
  covered.timers += app.timers;
}

it('random machines behave as under createActor', async () => {
  // XState warns of events for stopped actors.
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  // The time limits of the promises that never end must not outlast the test.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const covered = newCoverage();
  for (let seed = SEED; seed < SEED + SEEDS; seed++) {
    for (const machineOf of [nestedMachine, eagerMachine]) await compare(machineOf, seed, covered);
    vi.clearAllTimers();
  }
  if (process.env.SEEDS) process.stdout.write(`${2 * SEEDS} machines: ${JSON.stringify(covered)}\n`);
  for (const count of Object.values(covered)) expect(count, JSON.stringify(covered)).toBeGreaterThan(0);
});
