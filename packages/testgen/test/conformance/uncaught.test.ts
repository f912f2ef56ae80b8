/** @module-tag slow */

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { RunSeries } from '../../src/conformance/run-series.ts';
import { findMismatch, mismatchOf } from '../../src/conformance/system.ts';
import { explore, propertyTest } from '../../src/index.ts';
import { replayOnSystem } from '../../src/random/replay.ts';
import { toTestSubject } from '../../src/world/subject.ts';

const lamp = createMachine({ initial: 'off', states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } } });

const lampAdapter = (onPress: (presses: number) => unknown) => () => {
  let presses = 0;
  return {
    start() {},
    send: async () => void (await onPress(++presses)),
    observe: () => ({ state: presses % 2 ? 'on' : 'off' }),
  };
};

const boom = () => {
  throw new Error('boom');
};

describe('an uncaught error in the system', () => {
  it.each([
    ['left a rejection unhandled', () => void Promise.reject(new Error('boom'))],
    ['threw an uncaught error', () => void setTimeout(boom, 5)],
    ['threw an uncaught error', () => new Promise(() => setImmediate(boom))],
  ])('fails the run, is shrunk, and repeats: %s (%#)', async (text, crash) => {
    const adapter = lampAdapter((presses) => presses === 3 && crash());
    const { failure, notes } = await explore(lamp, { adapter, runs: 1 });
    expect(failure).toMatchObject({ message: `The system ${text}: boom`, steps: [{}, {}, {}] });
    expect(notes).toEqual([]);
    expect(failure && (await replayOnSystem(toTestSubject(lamp), adapter, failure))?.sameFailure).toBe(true);
  });

  it('fails the run even if it does not repeat, and reaches no other listener', async () => {
    const listener = vi.fn();
    const before = process.on('uncaughtException', listener).listeners('uncaughtException');
    onTestFinished(() => void process.off('uncaughtException', listener));
    let calls = 0;
    const adapter = lampAdapter(() => ++calls === 1 && setTimeout(boom, 5));
    await expect(propertyTest(lamp, { adapter, runs: 3, length: 4 })).rejects.toThrow('uncaught error: boom');
    expect(listener).not.toHaveBeenCalled();
    expect(process.listeners('uncaughtException')).toEqual(before);
  });

  it('is traced to an earlier run', async () => {
    const adapter = () => ({
      start: (input: unknown) => void (input === 'bad' && setTimeout(boom, 30)),
      observe: () => ({ state: 'off' }),
    });
    const found = await RunSeries.during(async (series) => {
      const run = (input: string) => {
        const test = { input, start: { state: 'off' }, steps: [] };
        const play = () => findMismatch(adapter, test, {}, series.lingerMs);
        return series.play(play, (error) => mismatchOf(test, error), input === 'last');
      };
      return (await run('good')) ?? (await run('bad')) ?? (await run('good')) ?? run('last');
    });
    expect(found?.test.input).toBe('bad');
  });
});

describe('fake timers', () => {
  afterEach(() => void vi.useRealTimers());
  const toFake = ['setTimeout', 'clearTimeout', 'setImmediate', 'Date', 'performance', 'hrtime'] as const;

  it('neither stop nor fire the timers of a property test', async () => {
    vi.useFakeTimers({ toFake: [...toFake] });
    const adapter = lampAdapter(() => {
      expect(vi.getTimerCount()).toBe(0);
      vi.advanceTimersByTime(3_600_000);
    });
    expect(await propertyTest(lamp, { adapter, runs: 2, length: 5 })).toMatchObject({ runs: 2, notes: [] });
  });

  it('may be installed before Synod is imported', async () => {
    vi.useFakeTimers({ toFake: [...toFake] });
    const { realTime } = await import('../../src/values/real-time.ts?again' as string);
    const before = realTime.now();
    await Promise.all([realTime.sleep(1), realTime.nextTurn()]);
    expect(realTime.now()).toBeGreaterThan(before);
  });
});
