import { isDeepStrictEqual } from 'node:util';
import type { Adapter } from '@synod/testgen/play';
import { type AnyEventObject, type AnyMachineSnapshot, createActor } from 'xstate';
import { type PlantedSystem, VirtualClock } from './systems.ts';

/** Tests a system until it differs from its model or the budget is spent. Each start, send or wait is one request. */
export type TestingTool = (
  system: PlantedSystem,
  adapter: Adapter,
  options: { requests: number; seed: number },
) => Promise<{ found: boolean; requests: number }>;

/** An event to send, or a number of milliseconds to wait. */
export type TrialStep = AnyEventObject | number;

/** A running model and system, which take each step together. */
export interface Lockstep {
  snapshot(): AnyMachineSnapshot;
  step(step: TrialStep): Promise<void>;
}

/** Runs tests within a budget of requests, and compares state and context after each. Adapter errors are thrown. */
export function createTrial({ machine }: PlantedSystem, adapter: Adapter, budget: number) {
  const result = { found: false, requests: 0 };
  const isOver = () => result.found || result.requests >= budget;

  async function test(body: (lockstep: Lockstep) => Promise<void>): Promise<void> {
    if (isOver()) return;
    const clock = new VirtualClock();
    const model = createActor(machine, { clock }).start();
    const real = await adapter();
    async function compare() {
      const { state, context } = await real.observe();
      const expected = model.getSnapshot();
      result.requests++;
      result.found = !isDeepStrictEqual([state, context], [expected.value, expected.context]);
    }
    async function step(next: TrialStep) {
      if (isOver()) return;
      if (typeof next === 'number') {
        clock.advance(next);
        await real.wait?.(next);
      } else {
        model.send(next);
        await real.send?.(next);
      }
      await compare();
    }
    try {
      await real.start(undefined);
      await compare();
      await body({ snapshot: () => model.getSnapshot(), step });
    } finally {
      model.stop();
      await real.stop?.();
    }
  }

  const play = (steps: readonly TrialStep[]) =>
    test(async ({ step }) => {
      for (const next of steps) await step(next);
    });

  return { result, isOver, test, play };
}
