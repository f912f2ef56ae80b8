/** @module-tag slow */

import { afterEach, describe, expect, it, vi } from 'vitest';
import { createMachine } from 'xstate';
import { explore, type MachineProperty, play, propertyTest } from '../../src/index.ts';
import type { AnyAdapter } from '../../src/steps/implementation.ts';
import { realTime } from '../../src/values/real-time.ts';

const door = createMachine({
  initial: 'shut',
  states: { shut: { on: { OPEN: 'open' } }, open: { on: { SHUT: 'shut' } } },
});

/** A door that jams after `lifetime` openings. */
const doorAdapter =
  (lifetime = Infinity, overrides = {}) =>
  () => {
    let state = 'shut';
    let opened = 0;
    return {
      deadlineMs: 0,
      start() {},
      send({ type }: { type: string }) {
        if (type === 'SHUT') state = 'shut';
        else if (state === 'shut' && opened++ < lifetime) state = 'open';
      },
      observe: () => ({ state }),
      ...overrides,
    };
  };

const boom = () => {
  throw new Error('boom');
};

describe('random runs on a system', () => {
  it('pass for a correct one, report their coverage, and stop each instance', async () => {
    const stop = vi.fn();
    const result = await propertyTest(door, { adapter: doorAdapter(Infinity, { stop }), runs: 5 });
    expect(result).toMatchObject({ runs: 5, steps: 250, transitions: { covered: 2, total: 2 } });
    expect(stop).toHaveBeenCalledTimes(5);
  });

  it('shrink a failure to the shortest run, and say what differed', async () => {
    const { failure } = await explore(door, { adapter: doorAdapter(3) });
    expect(failure?.steps.map((step) => 'send' in step && step.send.type).join(' ')).toBe(
      'OPEN SHUT OPEN SHUT OPEN SHUT OPEN',
    );
    await expect(propertyTest(door, { adapter: doorAdapter(3), path: failure?.path ?? '', runs: 1 })).rejects.toThrow(
      "The system differs from its model after 7 steps: state: expected 'open', received 'shut'",
    );
  });

  it('count an error in a step as a failure', async () => {
    const { failure } = await explore(door, { adapter: doorAdapter(Infinity, { send: boom }) });
    expect(failure).toMatchObject({ message: 'The adapter threw: boom', steps: [{}] });
  });

  it('name the cause of an error', async () => {
    const send = () => Promise.reject(new Error('fetch failed', { cause: new Error('other side closed') }));
    const { failure } = await explore(door, { adapter: doorAdapter(Infinity, { send }) });
    expect(failure?.message).toBe('The adapter threw: fetch failed: other side closed');
  });

  it('keep a failure after which the system neither stops nor starts', async () => {
    let instances = 0;
    const adapter = () => doorAdapter(0, instances++ === 0 ? { stop: boom } : { start: boom })();
    const { failure, notes } = await explore(door, { adapter });
    expect(failure?.message).toBe("state: expected 'open', received 'shut'");
    expect(notes).toEqual([expect.stringContaining('could not start the system: boom')]);
  });

  it('report the run in which a step hangs, and stop the system', async () => {
    const now = vi.spyOn(realTime, 'now').mockReturnValue(0);
    const after = vi.spyOn(realTime, 'after');
    const skipMinute = () => {
      now.mockReturnValue(60_000);
      after.mock.lastCall?.[1]();
    };
    const stop = vi.fn();
    const send = () => new Promise(skipMinute);
    const { failure } = await explore(door, { adapter: doorAdapter(Infinity, { send, stop }) });
    expect(failure).toMatchObject({ message: expect.stringContaining('did not finish within 60000 ms'), steps: [{}] });
    expect(stop).toHaveBeenCalledOnce();
  });

  it('stop the system in the middle of a step when they are aborted', async () => {
    const controller = new AbortController();
    const stop = vi.fn();
    const send = () => new Promise(() => controller.abort());
    const result = await explore(door, { adapter: doorAdapter(Infinity, { send, stop }) }, controller);
    expect(result).toMatchObject({ complete: false, failures: [] });
    expect(stop).toHaveBeenCalledOnce();
  });

  it('say when a failure does not repeat', async () => {
    let instances = 0;
    const { failures, notes } = await explore(door, { adapter: () => doorAdapter(instances++ === 0 ? 0 : Infinity)() });
    expect(failures).toHaveLength(1);
    expect(notes).toEqual([expect.stringContaining('passed when it was repeated')]);
  });

  it('also check the given properties on the model', async () => {
    const properties: MachineProperty[] = [
      { name: 'Stays shut', kind: 'always', holds: ({ value }) => value === 'shut' },
    ];
    const { failure } = await explore(door, { adapter: doorAdapter(), properties, runs: 3 });
    expect(failure?.property).toBe('Stays shut');
  });

  it.each([
    ['ADAPTER_FAILED', { start: boom }],
    ['ADAPTER_INCOMPLETE', { send: undefined }],
    ['ADAPTER_INCOMPLETE', { observe: undefined }],
    ['ADAPTER_SEES_NOTHING', { observe: () => ({}) }],
    ['ADAPTER_SEES_NOTHING', { observe: undefined, states: {} }],
    ['ADAPTER_STATE_UNKNOWN', { observe: undefined, states: { typo: boom } }],
  ])('end with %s for the adapter %o', async (code, overrides) => {
    await expect(explore(door, { adapter: doorAdapter(Infinity, overrides), runs: 2 })).rejects.toMatchObject({ code });
  });
});

describe('play', () => {
  afterEach(() => vi.useRealTimers());
  const go = { send: { type: 'GO' } };
  const system = (parts: object) => (() => ({ start() {}, send() {}, ...parts })) as unknown as AnyAdapter;

  it('observes again after a mismatch or an error, also with fake timers, and keeps the events of each observation', async () => {
    vi.useFakeTimers();
    const answers = [
      () => ({}),
      () => ({ state: 'a', actions: ['one'] }),
      boom,
      () => ({ state: 'b', actions: ['two'] }),
    ];
    const observe = vi.fn(() => answers.shift()?.());
    const step = { ...go, state: 'b', context: { y: 2 }, actions: ['one', 'two'] };
    await play(system({ observe }), { start: { context: { x: 1 } }, steps: [step] }, { deadlineMs: 60_000 });
    expect(observe).toHaveBeenLastCalledWith(expect.objectContaining({ state: 'b', context: { x: 1, y: 2 } }));
  });

  it('names the runner for an adapter that needs fixtures', async () => {
    const adapter = ({ page }: { page: object }) => system(page)();
    await expect(play(adapter, { steps: [] })).rejects.toThrow('--runner playwright');
  });

  it('keeps a mismatch in a field that later observations omit', async () => {
    const answers = [{}, { state: 'wrong' }];
    const adapter = system({ observe: () => answers.shift() ?? {}, deadlineMs: 10 });
    await expect(play(adapter, { steps: [{ ...go, state: 'a' }] })).rejects.toMatchObject({ actual: 'wrong' });
  });

  it('notices a late change after an event that should change nothing', async () => {
    let state = 0;
    const late = system({ send: () => void setTimeout(() => state++, 20), observe: () => ({ state: `s${state}` }) });
    const steps = [
      { ...go, state: 's1' },
      { ...go, state: 's1' },
    ];
    await expect(play(late, { steps }, { deadlineMs: 100 })).rejects.toMatchObject({ step: 2, actual: 's2' });
  });

  it('runs the assertions of all active states, or else the wildcard', async () => {
    const calls: string[] = [];
    const states = Object.fromEntries(['a', 'a.b', 'a.c', '*'].map((key) => [key, () => calls.push(key)]));
    await play(system({ states }), {
      steps: [
        { ...go, state: { a: 'b' } },
        { ...go, state: 'd' },
      ],
    });
    expect(calls).toEqual(['a', 'a.b', '*']);
  });

  it.each([boom, () => false])('names the step and the state of a failed assertion', async (a) => {
    await expect(play(system({ states: { a }, deadlineMs: 0 }), { steps: [{ ...go, state: 'a' }] })).rejects.toThrow(
      /Step 1, send .*\n {2}the assertion of state "a" failed/,
    );
  });
});
