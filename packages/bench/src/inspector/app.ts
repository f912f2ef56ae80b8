import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { startInspector } from '@synod/inspector';
import { createSynodInspector, type SynodInspector } from '@synod/inspector/xstate';
import { assign, createActor, setup } from 'xstate';

const STATES = 60;
const ROUNDS = 9;
const BATCHES = 10;
const BATCH = 200;

/** Each event passes a guard, changes the state, and changes a number and a small object in the context. */
const machine = setup({
  types: { context: {} as { count: number; item: unknown } },
  guards: { isValid: ({ context, event }) => context.count >= 0 && event.item.price > 0 },
  actions: { take: assign({ count: ({ context }) => context.count + 1, item: ({ event }) => event.item }) },
}).createMachine({
  id: 'wizard',
  context: { count: 0, item: null },
  initial: 's0',
  states: Object.fromEntries(
    Array.from({ length: STATES }, (_, at) => [
      `s${at}`,
      { on: { NEXT: { guard: 'isValid', actions: 'take', target: `s${(at + 1) % STATES}` } } } as const,
    ]),
  ),
});

/** An app's CPU time per event, in microseconds. */
export interface AppCost {
  readonly plain: number;
  readonly inspected: number;
}

/**
 * Runs the app in another process, with these arguments and the inspector's URL,
 * so that the server's time is not counted.
 */
export async function measureAppCost(args: readonly string[]): Promise<AppCost> {
  const inspector = await startInspector();
  const child = spawn(process.execPath, [...args, inspector.appUrl], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [output] = await Promise.all([child.stdout.toArray(), once(child, 'close')]);
  const counts = inspector.world.app?.actors['wizard@app']?.counts ?? {};
  await inspector.stop();
  const arrived = Object.values<number>(counts).reduce((sum, count) => sum + count, 0);
  if (arrived !== ROUNDS * BATCHES * BATCH) throw new Error(`Only ${arrived} events reached the inspector.`);
  return JSON.parse(output.join('')) as AppCost;
}

export async function runMeasuredApp(url: string): Promise<AppCost> {
  const plain = await medianCost();
  const inspect = createSynodInspector({ url });
  await sleep(1_000);
  const inspected = await medianCost(inspect);
  await inspect.stop();
  return { plain, inspected };
}

async function medianCost(inspect?: SynodInspector): Promise<number> {
  const actor = createActor(machine, inspect && { inspect }).start();
  const costs: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const begun = process.cpuUsage();
    for (let batch = 0; batch < BATCHES; batch++) {
      for (let id = 0; id < BATCH; id++) actor.send({ type: 'NEXT', item: { id, name: 'Teapot', price: 20 } });
      // Let the socket send, which is part of the cost.
      await sleep(25);
    }
    const { user, system } = process.cpuUsage(begun);
    costs.push((user + system) / (BATCHES * BATCH));
  }
  return costs.sort((a, b) => a - b)[ROUNDS >> 1] ?? 0;
}
