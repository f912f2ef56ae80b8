import { defineProtocol, sendToActor } from '@synod/protocol';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import {
  createMemoryNetwork,
  createSystem,
  createVirtualClock,
  type LogEntry,
  type SystemOptions,
} from '../src/index.ts';
import { counter } from './support.ts';

const start = async (options: Partial<SystemOptions> = {}) => {
  const entries: LogEntry[] = [];
  const system = await createSystem({ node: 'n1', seed: 1, log: (entry) => entries.push(entry), ...options });
  onTestFinished(() => system.shutdown());
  return { system, entries };
};

describe('the log', () => {
  it('reports a message to an unknown actor once, and counts its repeats', async () => {
    const { system, entries } = await start();
    for (let count = 0; count < 1_000; count++) system.send('stock@n1', { type: 'Reserve', item: 'tea' });
    expect(entries.map(({ code, count }) => `${code} ${count}`)).toEqual([
      'ACTOR_UNKNOWN 1',
      'ACTOR_UNKNOWN 10',
      'ACTOR_UNKNOWN 100',
      'ACTOR_UNKNOWN 1000',
    ]);
    expect(entries[0]?.text).toBe(
      'No actor stock@n1 is running; start it first. Reserve from system@n1 to stock@n1 was lost.',
    );
  });

  it('reports a failure again after a quiet minute', async () => {
    const clock = createVirtualClock();
    const { system, entries } = await start({ clock });
    for (const waitMs of [0, 1_000, 60_000]) {
      await clock.advance(waitMs);
      system.send('stock@n1', { type: 'Reserve' });
    }
    expect(entries.map(({ count }) => count)).toEqual([1, 1]);
  });

  it('reports a crash with its error and the decision of the supervisor', async () => {
    const clock = createVirtualClock();
    const { system, entries } = await start({ clock });
    const actor = await system.spawn('c', counter);
    actor.send({ type: 'Add', amount: 13 });
    await clock.advance(0);
    expect(entries).toMatchObject([{ level: 'error', code: 'ACTOR_CRASHED', error: new Error('13 is refused') }]);
    expect(entries[0]?.text).toBe('c@n1 failed: 13 is refused. It restarts; if this happens again, correct the cause.');
  });

  it('reports refused and unsendable messages', async () => {
    const network = createMemoryNetwork();
    const [one, two] = await Promise.all([
      start({ transport: network.transport() }),
      start({ node: 'n2', transport: network.transport() }),
    ]);
    await two.system.spawn('c', counter);
    one.system.send('c@n2', { type: 'Add', amount: 'many' });
    one.system.send('c@n3', { type: 'Add', amount: 1 });
    await expect.poll(() => two.entries.map(({ code }) => code)).toEqual(['MESSAGE_INVALID']);
    expect(one.entries.map(({ code }) => code)).toEqual(['PEER_UNKNOWN']);
  });

  it('reports losses between members of a protocol only if they persist', async () => {
    const network = createMemoryNetwork();
    const { system, entries } = await start({ transport: network.transport() });
    const machine = createMachine({ on: { Beat: { actions: sendToActor('member@n2', { type: 'Heartbeat' }) } } });
    const member = defineProtocol({ name: 'member', channels: 'lossy', machine, messages: {} });
    const actor = await system.spawn('member', member);
    const beat = async (times: number) => {
      for (let count = 0; count < times; count++) actor.send({ type: 'Beat' });
      await new Promise((resolve) => setImmediate(resolve));
    };
    await beat(99);
    expect(entries).toEqual([]);
    await beat(1);
    expect(entries).toMatchObject([{ code: 'PEER_UNKNOWN', count: 100 }]);
  });

  it('stays bounded if another node sends to arbitrary names', async () => {
    const { system, entries } = await start();
    for (let count = 0; count < 1_000; count++) system.send(`a${count}@n1`, { type: 'Reserve' });
    expect(entries.length).toBeLessThan(110);
    system.failed('Another task', new Error('unrelated'));
    expect(entries.at(-1)?.text).toContain('Another task');
  });

  it('goes to the console by default, as one line without control characters', async () => {
    const warned = vi.spyOn(console, 'warn').mockImplementation(() => {});
    const { system } = await start({ log: undefined } as object);
    system.send('stock@n1', { type: 'Re\u001b[31m\nserve' });
    expect(warned.mock.calls).toEqual([
      [
        expect.stringMatching(
          /^synod n1: ACTOR_UNKNOWN: No actor stock@n1 is running; start it first\. Re·\[31m·serve/,
        ),
      ],
    ]);
  });

  it('does not disturb the system when its function throws', async () => {
    const failed = vi.spyOn(console, 'error').mockImplementation(() => {});
    const log = () => {
      throw new Error('no disk');
    };
    const { system } = await start({ log });
    system.send('stock@n1', { type: 'Reserve' });
    expect(failed).toHaveBeenCalledOnce();
  });
});

describe('a request that another node refuses', () => {
  it.each([
    ['ACTOR_UNKNOWN', 'nobody@n2', { type: 'Read' }],
    ['MESSAGE_UNKNOWN', 'c@n2', { type: 'Raed' }],
    ['MESSAGE_INVALID', 'c@n2', { type: 'Add', amount: 'many' }],
  ] as const)('fails at once with %s', async (code, to, message) => {
    const network = createMemoryNetwork();
    const [one, two] = await Promise.all([
      start({ transport: network.transport(), clock: createVirtualClock() }),
      start({ node: 'n2', transport: network.transport() }),
    ]);
    await two.system.spawn('c', counter);
    await expect(one.system.ask(to, message)).rejects.toMatchObject({ code, definite: true });
    expect([...one.entries, ...two.entries]).toEqual([]);
  });
});
