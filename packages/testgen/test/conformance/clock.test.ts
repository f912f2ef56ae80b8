/** @module-tag slow */

import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { type Adapter, explore, generateTests, propertyTest } from '../../src/index.ts';
import { play } from '../../src/play/index.ts';
import { adapterOf, cache, type Fault, TIMED_SYSTEMS } from './timed-systems.ts';

const FAULTS: Record<string, Fault> = {
  'never expires': { lateMs: Infinity },
  '1 ms late': { lateMs: 1 },
  '1 ms early': { lateMs: -1 },
  'refreshes on a read': { lateMs: 0, refreshes: true },
};

const testsOf = (model: typeof cache.model) =>
  generateTests(model, { coverage: ['boundaries'], bounds: { worlds: 20 } });
const playAll = (adapter: Adapter, { tests }: ReturnType<typeof testsOf>) =>
  Promise.all(tests.map((test) => play(adapter, test)));

describe.each(Object.entries(TIMED_SYSTEMS))('%s', { tags: ['exhaustive'] }, (_, system) => {
  it('passes random runs only without a fault', async () => {
    // The faulty systems take the same steps as the correct one, so that the model is searched only once.
    const survivors = new Map(Object.entries(FAULTS));
    const create: typeof system.create = (none) => {
      const correct = system.create(none);
      const faulty = [...survivors].map(([name, fault]) => [name, system.create(fault)] as const);
      return (event, now) => {
        const answer = correct(event, now);
        for (const [name, handle] of faulty) if (handle(event, now) !== answer) survivors.delete(name);
        return answer;
      };
    };
    const adapter = adapterOf({ ...system, create }, { lateMs: 0 });
    await propertyTest(system.model, { adapter, runs: 30, length: 20, values: system.values ?? {} });
    expect([...survivors.keys()]).toEqual([]);
  });

  it('passes generated tests only without a fault', async () => {
    const suite = testsOf(system.model);
    await playAll(adapterOf(system, { lateMs: 0 }), suite);
    for (const [name, fault] of Object.entries(FAULTS))
      await expect.soft(playAll(adapterOf(system, fault), suite), name).rejects.toThrow('emitted');
  });
});

const withoutWait =
  (adapter: Adapter): Adapter =>
  async () => {
    const { wait: _, ...system } = await adapter();
    return system;
  };

describe('the report', () => {
  const adapter = adapterOf(cache, { lateMs: 0 });

  it('shows the shortest run for a cache that never expires', async () => {
    const { failure } = await explore(cache.model, { adapter: adapterOf(cache, { lateMs: Infinity }) });
    expect(failure?.steps).toMatchObject([{ send: { type: 'SET' } }, { wait: 5_001 }, { send: { type: 'GET' } }]);
  });

  it('lists nothing if the runs reach both sides of the limit', async () => {
    const result = await propertyTest(cache.model, { adapter, runs: 10, length: 10 });
    expect(result).toMatchObject({ unreachedBoundaries: [], notes: [] });
    expect(testsOf(cache.model).unreached).toEqual([]);
  });

  it('lists both sides if the adapter cannot wait', async () => {
    const result = await propertyTest(cache.model, { adapter: withoutWait(adapter), runs: 5, length: 10 });
    expect(result.unreachedBoundaries).toEqual([
      expect.stringContaining('< 5001 is true (the nearest step was 5000 away)'),
      expect.stringContaining('< 5001 is false: '),
    ]);
  });

  it('does not mention time for a model that never reads the clock', async () => {
    const model = createMachine({ on: { GO: { actions: 'go' } } });
    const adapter = () => ({ start() {}, send() {}, observe: () => ({ state: {} }) });
    expect((await propertyTest(model, { adapter, runs: 2, length: 3 })).notes).toEqual([]);
  });
});

describe('a model that only stamps times', () => {
  const model = createMachine({
    context: { at: 0 },
    on: { SAVE: { actions: assign({ at: () => performance.now() }) } },
  });
  /** Its clock stops after 321 ms. */
  const adapter: Adapter = () => {
    let now = 1_000;
    let at = 0;
    return {
      deadlineMs: 0,
      start() {},
      wait(ms) {
        now = Math.min(1_321, now + ms);
      },
      send() {
        at = now;
      },
      observe: () => ({ context: { at } }),
    };
  };

  it('is tested with waits, which shrink', async () => {
    const { failure } = await explore(model, { adapter });
    expect(failure?.steps).toMatchObject([{ wait: 322 }, { send: { type: 'SAVE' } }]);
    await expect(playAll(adapter, testsOf(model))).rejects.toThrow('1321');
  });

  it('passes without `wait`, with a warning', async () => {
    const warning = [expect.stringMatching(/^Time was not tested.*no method "wait"/)];
    expect((await propertyTest(model, { adapter: withoutWait(adapter), runs: 3, length: 5 })).notes).toEqual(warning);
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    await playAll(withoutWait(adapter), testsOf(model));
    expect(warn.mock.calls).toEqual([warning]);
    warn.mockRestore();
  });
});
