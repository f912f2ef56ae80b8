import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { median } from 'simple-statistics';
import { assign, createMachine, enqueueActions, sendTo, setup } from 'xstate';
import { takeTurns } from '../rounds.ts';
import type { EntitiesBenchPlan } from './measure.ts';

const DAY_MS = 86_400_000;

const counted = ({ context }: { context: { count: number } }) => ({ count: context.count + 1 });

const child = createMachine({ context: () => ({ count: 0 }), on: { COUNT: { actions: assign(counted) } } });

const machine = setup({ types: { context: {} as { count: number } }, actors: { child } }).createMachine({
  context: { count: 0 },
  on: {
    COUNT: { actions: assign(counted) },
    PLAN: {
      actions: enqueueActions(({ enqueue, event: { size, delay } }) => {
        for (let at = 0; at < size; at++) enqueue.raise({ type: 'COUNT', at }, { delay, id: `timer-${at}` });
      }),
    },
    SPAWN: {
      actions: enqueueActions(({ enqueue, event }) => {
        for (let at = 0; at < event.size; at++) enqueue.spawnChild('child', { id: `child-${at}` });
      }),
    },
    TELL: { actions: sendTo(({ event }) => `child-${event.at}`, { type: 'COUNT' }) },
  },
});

/** Compares the CPU time of a step of a small and of a large entity, in memory. */
export async function measureEntityGrowth(plan: EntitiesBenchPlan) {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  const kind = await entities({ system, name: 'growing', machine });
  const steps = Math.ceil(plan.warmUp / 20);
  let ids = 0;
  const entityAfter = async (event: { type: string; size: number; delay?: number }) => {
    const entity = kind.get(`${ids++}`);
    await entity.create();
    await entity.send(event);
    return entity;
  };
  // Each work returns the number of its steps.
  const besideTimers = async (size: number) => {
    const entity = await entityAfter({ type: 'PLAN', size, delay: DAY_MS });
    for (let at = 0; at < steps; at++) await entity.send({ type: 'COUNT' });
    return steps;
  };
  const firing = async (size: number) => {
    const entity = await entityAfter({ type: 'PLAN', size, delay: 1 });
    await entity.waitFor(({ context }) => context.count === size);
    return size;
  };
  const toChild = async (size: number) => {
    const entity = await entityAfter({ type: 'SPAWN', size });
    for (let at = 0; at < steps; at++) await entity.send({ type: 'TELL', at: (7 * at) % size });
    return steps;
  };
  const cases = [
    ['an event beside timers', besideTimers, 10, 1_000],
    ['a timer that fires with others', firing, 100, 1_600],
    ['an event to one of the children', toChild, 20, 400],
  ] as const;
  const rows = [];
  for (const [step, work, ...sizes] of cases) {
    const cpuUsOf = async (size: number) => {
      const before = process.cpuUsage();
      const taken = await work(size);
      const used = process.cpuUsage(before);
      return (used.user + used.system) / taken;
    };
    await cpuUsOf(sizes[1]);
    const times = (await takeTurns(sizes, plan, cpuUsOf)).map((each) => median(each));
    rows.push(...times.map((us, at) => ({ step, size: sizes[at], serverCpuUs: us, ratio: us / (times[0] as number) })));
  }
  await system.shutdown();
  return rows;
}
