/** @module-tag slow */

import { firstValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { setup } from 'xstate';
import { createMemoryNetwork, createMemoryStorage, createVirtualClock, type System } from '../src/index.ts';
import type { RemoteSnapshot } from '../src/remote.ts';
import { counter, type counterMachine, ofType, traced } from './support.ts';

/** Two nodes: `b` runs actors, `a` looks at them. */
async function pair() {
  const network = createMemoryNetwork({ serialise: true });
  const clock = createVirtualClock();
  const storage = createMemoryStorage();
  const start = async (node: string) => {
    const transport = network.transport();
    const started = await traced({ node, clock, transport, ...(node === 'b' && { storage }) });
    onTestFinished(() => started.system.kill());
    return started;
  };
  const a = await start('a');
  const b = await start('b');
  return { a, b, clock, restartB: () => start('b') };
}

const read = (system: System, actor = 'c') => {
  const seen: (number | string)[] = [];
  const subscription = system
    .at('b')
    .actor<typeof counterMachine>(actor)
    .snapshots$.subscribe({
      next: ({ context }) => seen.push(context.total),
      complete: () => seen.push('ended'),
      error: ({ code }) => seen.push(code),
    });
  return { seen, subscription };
};

describe('snapshots of an actor on another node', () => {
  it('start with the current one, and continue until the actor ends', async () => {
    const { a, b, clock } = await pair();
    const actor = await b.system.spawn('c', counter);
    actor.send({ type: 'Add', amount: 2 });
    await clock.advance(1);
    const { seen } = read(a.system);
    await clock.advance(1);
    a.system.at('b').actor<typeof counterMachine>('c').send({ type: 'Add', amount: 3 });
    await clock.advance(1);
    actor.send({ type: 'Finish' });
    await clock.advance(1);
    expect(seen.filter((total, index) => total !== seen[index - 1])).toEqual([2, 5, 'ended']);
  });

  it('work the same for a local actor', async () => {
    const { b, clock } = await pair();
    await b.system.spawn('c', counter);
    const { seen } = read(b.system);
    await clock.advance(1);
    await b.system.stop('c');
    await clock.advance(1);
    expect(seen).toEqual([0, 'ended']);
  });

  it('fail with ACTOR_UNKNOWN when there is no such actor', async () => {
    const { a, clock } = await pair();
    const { seen } = read(a.system);
    await clock.advance(1);
    expect(seen).toEqual(['ACTOR_UNKNOWN']);
  });

  it('continue after the node restarts', async () => {
    const { a, b, clock, restartB } = await pair();
    const actor = await b.system.spawn('c', counter);
    const { seen } = read(a.system);
    actor.send({ type: 'Add', amount: 2 });
    await clock.advance(1);
    await b.system.shutdown();
    await clock.advance(60_000);
    const again = await restartB();
    await clock.advance(5_000);
    await again.system.spawn('c', counter);
    again.system.send('c@b', { type: 'Add', amount: 3 });
    await clock.advance(5_000);
    expect(seen.filter((total, index) => total !== seen[index - 1])).toEqual([0, 2, 5]);
  });

  it('skip to the latest when the actor changes faster than the reader asks', async () => {
    const { a, b, clock } = await pair();
    const actor = await b.system.spawn('c', counter);
    const { seen } = read(a.system);
    await clock.advance(1);
    const sent = () => ofType(b.trace, 'send').filter(({ message }) => message.type === 'Observed').length;
    const before = sent();
    for (let count = 0; count < 500; count++) actor.send({ type: 'Add', amount: 1 });
    await clock.advance(1);
    expect(seen.at(-1)).toBe(500);
    expect(sent() - before).toBeLessThan(50);
  });

  it('stop when nobody reads them any more', async () => {
    const { a, b, clock } = await pair();
    await b.system.spawn('c', counter);
    const one = read(a.system);
    const two = read(a.system);
    await clock.advance(1);
    expect(two.seen).toEqual([0]);
    one.subscription.unsubscribe();
    two.subscription.unsubscribe();
    await clock.advance(1);
    const before = ofType(b.trace, 'send').length;
    b.system.send('c@b', { type: 'Add', amount: 1 });
    await clock.advance(20_000);
    expect(ofType(b.trace, 'send').length).toBe(before + 1);
  });

  it('have the Sets, Maps, Dates and bigints of the context', async () => {
    const { a, b, clock } = await pair();
    const context = { seats: new Set(['1A']), sold: new Map([[new Date(5), new Set([-7n])]]), never: new Date(NaN) };
    await b.system.spawn('m', setup({}).createMachine({ context }));
    const last: Promise<RemoteSnapshot> = firstValueFrom(a.system.at('b').actor('m').snapshots$);
    await clock.advance(1);
    expect(await last).toEqual({ status: 'active', value: {}, context, omitted: [] });
  });

  it('have the Temporal values of the context', async () => {
    const { a, b, clock } = await pair();
    const at = Temporal.ZonedDateTime.from('2030-01-01[Asia/Tokyo]');
    await b.system.spawn('m', setup({}).createMachine({ context: { at } }));
    const last: Promise<RemoteSnapshot> = firstValueFrom(a.system.at('b').actor('m').snapshots$);
    await clock.advance(1);
    expect((await last).context.at.equals(at)).toBe(true);
  });

  it('have errors without their credentials, and survive a cycle', async () => {
    const { a, b, clock } = await pair();
    const request = { headers: { authorization: 'Bearer 0123456789abcdef' } };
    const failure = Object.assign(new Error('refused'), { status: 401, request });
    const ring: Record<string, unknown> = { bytes: Buffer.from('b') };
    ring.left = ring.right = ring;
    await b.system.spawn('m', setup({}).createMachine({ context: { failure, ring, plain: new TypeError('t') } }));
    const last: Promise<RemoteSnapshot> = firstValueFrom(a.system.at('b').actor('m').snapshots$);
    await clock.advance(1);
    const { context, omitted } = await last;
    expect(context.failure).toMatchObject({ message: 'refused', status: 401 });
    expect(context.failure.request.headers.authorization).toBe('(secret)');
    expect(context.plain).toBeInstanceOf(TypeError);
    expect(context.ring).toStrictEqual({ bytes: Buffer.from('b') });
    expect(omitted).toEqual(['context.ring.right', 'context.ring.left']);
  });

  it('omit and list values that cannot be serialised', async () => {
    const { a, b, clock } = await pair();
    const context = { items: ['tea', () => 1], at: /tea/, bytes: new Uint8Array([1]), nothing: undefined };
    const machine = setup({ types: { context: {} as typeof context } }).createMachine({ context });
    await b.system.spawn('m', machine);
    const last: Promise<RemoteSnapshot> = firstValueFrom(a.system.at('b').actor('m').snapshots$);
    await clock.advance(1);
    expect(await last).toMatchObject({
      status: 'active',
      value: {},
      context: { items: ['tea', undefined], bytes: new Uint8Array([1]) },
      omitted: ['context.items[1]', 'context.at'],
    });
  });
});

it('a protocol with durable fields refuses a message that its storage would refuse', async () => {
  const { a, b } = await pair();
  await b.system.spawn('c', counter);
  await expect(a.system.ask('c@b', { type: 'Forward', to: '\ud83d' })).rejects.toMatchObject({
    code: 'MESSAGE_INVALID',
  });
  expect(await a.system.ask('c@b', { type: 'Read' })).toEqual({ type: 'Total', total: 0 });
});

it("a remote actor's handle supports send and ask, and requires a valid name", async () => {
  const { a, b } = await pair();
  await b.system.spawn('c', counter);
  const actor = a.system.at('b').actor<typeof counterMachine>('c');
  actor.send({ type: 'Add', amount: 2 });
  expect(await actor.ask({ type: 'Read' })).toEqual({ type: 'Total', total: 2 });
  expect(() => a.system.at('b').actor('no name')).toThrow(expect.objectContaining({ code: 'ADDRESS_INVALID' }));
});
