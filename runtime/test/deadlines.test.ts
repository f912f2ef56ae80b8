import { deadline } from '@synod/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createMemoryStorage, createSystem, createVirtualClock, type LogEntry } from '../src/index.ts';

const DAY = 86_400_000;

const reminder = (due: unknown, entry?: () => unknown) =>
  createMachine(
    {
      context: () => ({ bookedAt: Date.now(), remindedAt: 0 }),
      initial: 'waiting',
      states: {
        waiting: { entry: entry ?? [], after: { due: 'reminded' }, on: { MOVE: { target: 'waiting', reenter: true } } },
        reminded: { entry: assign({ remindedAt: () => Date.now() }) },
      },
    },
    { delays: { due: due as never } },
  );

async function start() {
  const clock = createVirtualClock(DAY);
  const codes = [] as string[];
  const log = ({ code }: LogEntry) => codes.push(code);
  const system = await createSystem({ node: 'a', clock, log, storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  return { clock, codes, system };
}

const delays: Record<string, unknown> = {
  deadline: deadline(({ context }) => context.bookedAt + 25 * DAY),
  'Date.now()': ({ context }: { context: { bookedAt: number } }) => context.bookedAt + 25 * DAY - Date.now(),
};

it.each(Object.keys(delays).flatMap((name) => [false, true].map((persist) => ({ name, persist }))))(
  'a delay with $name follows a virtual clock (persist: $persist)',
  async ({ name, persist }) => {
    const { clock, system } = await start();
    const actor = await system.spawn('booking', reminder(delays[name]), { persist });
    await clock.advance(20 * DAY);
    actor.send({ type: 'MOVE' });
    await clock.advance(40 * DAY);
    expect(actor.getSnapshot().context).toEqual({ bookedAt: DAY, remindedAt: 26 * DAY });
  },
);

it('a persisted actor does not start with a delay that is no number', async () => {
  const { system } = await start();
  const machine = reminder(() => Number.NaN);
  await expect(system.spawn('booking', machine, { persist: true })).rejects.toThrow('"due"');
});

it('a persisted actor does not start with a delay that is undefined', async () => {
  const { system } = await start();
  const machine = reminder(() => undefined);
  await expect(system.spawn('booking', machine, { persist: true })).rejects.toThrow(/"due" .* is undefined/);
});

it('an actor without persist logs a returned action', async () => {
  const inner = assign({});
  const { codes, system } = await start();
  await system.spawn(
    'booking',
    reminder(DAY, () => inner),
  );
  expect(codes).toEqual(['ACTION_RETURNED']);
});
