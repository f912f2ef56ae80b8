import { assert, defineProtocol } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createMemoryStorage, createVirtualClock, type LogEntry, type Supervision } from '../src/index.ts';
import { ofType, traced } from './support.ts';

const machine = createMachine({
  context: ({ input }: { input: { recovered?: { count: number } } }) => ({ count: input.recovered?.count ?? 0 }),
  on: {
    count: { actions: assign(({ context }) => ({ count: context.count + 1 })) },
    break: {
      actions: assign(() => {
        assert(false, 'the count never falls');
      }),
    },
  },
});

async function start(storage = createMemoryStorage()) {
  const clock = createVirtualClock();
  const log = [] as LogEntry[];
  const { system, trace } = await traced({ clock, storage, log: (entry) => void log.push(entry) });
  const spawn = (durable: 'count'[] = ['count'], supervision: Supervision = {}) =>
    system.spawn('c', defineProtocol({ name: 'count', machine, messages: {}, durable }), { input: {}, supervision });
  async function broken(...options: Parameters<typeof spawn>) {
    const actor = await spawn(...options);
    for (const type of ['count', 'break']) {
      actor.send({ type });
      await clock.advance(60_000);
    }
    return actor;
  }
  return { system, storage, trace, log, spawn, broken };
}

describe('a protocol with durable fields whose assertion breaks', () => {
  it('is parked with an error in the log, until it is resumed', async () => {
    const { system, trace, log, broken } = await start();
    const actor = await broken();
    expect(ofType(trace, 'restart')).toEqual([]);
    expect(system.parked).toMatchObject([{ name: 'c', error: { code: 'ACTOR_HALTED' } }]);
    expect(log).toMatchObject([{ level: 'error', code: 'ACTOR_HALTED', text: expect.stringContaining('never falls') }]);
    await system.resume('c');
    expect((await actor.dispatch({ type: 'count' })).context.count).toBe(2);
    await system.shutdown();
  });

  it.each([
    ['resume', 'restart', 1],
    ['resume', 'escalate', 1],
    ['erase', 'stop', 0],
  ] as const)('starts in a new process only after %s, with onFailure %s', async (remedy, onFailure, count) => {
    const first = await start();
    await first.broken(['count'], { onFailure });
    await first.system.kill();
    first.storage.crash();
    const { system, spawn } = await start(first.storage);
    await expect(spawn()).rejects.toMatchObject({
      code: 'ACTOR_HALTED',
      message: expect.stringContaining('never falls'),
    });
    await system[remedy]('c');
    expect((await spawn()).getSnapshot().context.count).toBe(count);
    await system.shutdown();
  });
});

it('a protocol without durable fields restarts after a broken assertion', async () => {
  const { system, trace, broken } = await start();
  await broken([]);
  expect(ofType(trace, 'restart')).toHaveLength(1);
  await system.shutdown();
});
