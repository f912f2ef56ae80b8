/** @module-tag slow */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Address, type Message, sendToActor } from '@synod/protocol';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type AnyEventObject, assign, createActor, createMachine, sendTo } from 'xstate';
import { createMemoryStorage } from '../src/index.ts';
import { Mailbox, type MailboxEntry } from '../src/mailbox.ts';
import { counter, crashable, ofType, traced } from './support.ts';

const message = (id: string): MailboxEntry => ({
  kind: 'message',
  id,
  from: 'a@b' as Address,
  to: 'b@n1',
  message: { type: 'M' },
});
const timer = (id: string): MailboxEntry => ({ kind: 'timer', id, event: { type: 'T' }, isCurrent: () => true });

const contents = (mailbox: Mailbox): (string | number)[] => {
  const ids: (string | number)[] = [];
  for (let letter = mailbox.shift(); letter; letter = mailbox.shift()) ids.push((letter as MailboxEntry).id);
  return ids;
};

describe('a full mailbox', () => {
  const mailbox = { capacity: 10 };
  const range = (length: number) => Array.from({ length }, (_, at) => at);

  /** Notes the number of each message that it takes. */
  const noting = (taken: number[]) => createMachine({ on: { N: { actions: ({ event }) => taken.push(event.n) } } });

  /** Sends three messages for each that it takes. */
  const tripling = (to: Address) =>
    createMachine({
      on: {
        N: {
          actions: range(3).map((at) =>
            sendToActor(to, ({ event }) => ({ type: 'N', n: 3 * (event as AnyEventObject).n + at })),
          ),
        },
      },
    });

  it('makes send throw, and keeps all that send has accepted', async () => {
    const { system } = await crashable();
    const taken: number[] = [];
    const actor = await system.spawn('sink', noting(taken), { mailbox });
    for (const n of range(10)) actor.send({ type: 'N', n });
    const full = expect.objectContaining({ code: 'MAILBOX_FULL', definite: true });
    expect(() => actor.send({ type: 'N', n: 10 })).toThrow(full);
    expect(() => system.send('sink@a', { type: 'N', n: 10 })).toThrow(full);
    await expect.poll(() => taken).toEqual(range(10));
  });

  it.each(['in turn', 'together'])('takes a whole burst of senders that await room %s', async (how) => {
    const { system } = await crashable();
    const taken: number[] = [];
    const actor = await system.spawn('sink', noting(taken), { mailbox, persist: true });
    const send = (n: number) => system.room('sink@a').then(() => actor.send({ type: 'N', n }));
    if (how === 'together') await Promise.all(range(500).map(send));
    else for (const n of range(500)) await send(n);
    await actor.stop();
    expect(taken).toEqual(range(500));
  });

  it('fails no step that uses sendTo', async () => {
    const { system } = await crashable();
    const taken: number[] = [];
    const sink = await system.spawn('sink', noting(taken), { mailbox });
    const entry = range(30).map((n) => sendTo(sink, { type: 'N', n }));
    expect(createActor(createMachine({ entry })).start().getSnapshot().status).toBe('active');
    await expect.poll(() => taken).toEqual(range(30));
  });

  it('pauses an actor that sends to it, until there is room', async () => {
    const commits: (() => void)[] = [];
    let isStuck = false;
    const storage = createMemoryStorage({ commit: (done) => (isStuck ? commits.push(done) : queueMicrotask(done)) });
    const { system, clock, log } = await crashable(storage);
    const taken: number[] = [];
    const sink = createMachine({
      on: { N: { actions: [assign({ n: ({ event }) => event.n }), ({ event }) => taken.push(event.n)] } },
    });
    await system.spawn('sink', sink, { mailbox, persist: true });
    const relay = await system.spawn('relay', tripling('sink@a'));
    let steps = 0;
    relay.subscribe(() => steps++);
    isStuck = true;
    for (const n of range(100)) relay.send({ type: 'N', n });
    await clock.advance(1_000);
    expect(steps).toBe(4);
    isStuck = false;
    for (const done of commits) done();
    await expect.poll(() => taken).toEqual(range(300));
    expect(log).toEqual([]);
  });

  it('does not pause two actors that fill each other', async () => {
    const { system, log } = await crashable();
    let leaves = 0;
    const splitting = (to: Address) => {
      const half = sendToActor(to, ({ event }) => ({ type: 'N', n: (event as AnyEventObject).n - 1 }));
      return createMachine({
        on: { N: [{ guard: ({ event }) => event.n > 0, actions: [half, half] }, { actions: () => leaves++ }] },
      });
    };
    await system.spawn('left', splitting('right@a'), { mailbox });
    (await system.spawn('right', splitting('left@a'), { mailbox })).send({ type: 'N', n: 9 });
    await expect.poll(() => leaves).toBe(512);
    expect(log).toEqual([]);
  });

  it.each([
    { overflow: 'drop-newest' as const, dropped: ['3', '4'], kept: ['t', '1', '2', 'u'] },
    { overflow: 'drop-oldest' as const, dropped: ['1', '2'], kept: ['t', '3', 'u', '4'] },
  ])('$overflow: drops messages, never timers', ({ overflow, dropped, kept }) => {
    const mailbox = new Mailbox({ capacity: 2, overflow });
    const lost = [timer('t'), message('1'), message('2'), message('3'), timer('u'), message('4')]
      .map((letter) => mailbox.push(letter)?.id)
      .filter((id) => id !== undefined);
    expect(lost).toEqual(dropped);
    expect(contents(mailbox)).toEqual(kept);
  });

  it('rejects the ask, and records the drop in the trace', async () => {
    const { system, trace } = await traced();
    const actor = await system.spawn('c', counter, { mailbox: { capacity: 1 } });
    actor.send({ type: 'Add', amount: 1 } as Message);
    await expect(system.ask(actor.address, { type: 'Read' })).rejects.toMatchObject({
      code: 'MAILBOX_FULL',
      definite: true,
    });
    expect(ofType(trace, 'drop')).toMatchObject([{ reason: 'mailbox-full', to: 'c@n1', message: 'Read' }]);
    await system.shutdown();
  });
});

describe.each([
  ['compiled', assign({ count: ({ context }) => context.count + 1 })],
  ['interpreted', [assign({ count: ({ context }) => context.count + 1 }), () => {}]],
])('the waiting messages of a machine that is %s', (_, actions) => {
  const machine = createMachine({
    context: { count: 0 },
    initial: 'counting',
    states: { counting: { on: { N: { actions: actions as never }, End: 'done' } }, done: { type: 'final' } },
  });

  it('are taken before a shutdown', async () => {
    const { system, log } = await crashable();
    const actor = await system.spawn('m', machine);
    for (let count = 0; count < 500; count++) actor.send({ type: 'N' });
    await system.shutdown();
    expect([actor.getSnapshot().context.count, log]).toEqual([500, []]);
  });

  it('are logged if it ends before them', async () => {
    const { system, log } = await crashable();
    const actor = await system.spawn('m', machine);
    for (const type of ['End', 'N', 'N']) actor.send({ type });
    await expect
      .poll(() => log)
      .toMatchObject([{ code: 'EVENTS_DROPPED', text: expect.stringContaining('take 2 of') }]);
  });
});

it('keeps FIFO order for any sequence of pushes and shifts', () => {
  fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 5_000 }), (pushes) => {
      const mailbox = new Mailbox();
      const model: string[] = [];
      for (const [index, push] of pushes.entries()) {
        if (push) {
          mailbox.push(message(String(index)));
          model.push(String(index));
        } else expect((mailbox.shift() as MailboxEntry | undefined)?.id).toBe(model.shift());
        expect(mailbox.length).toBe(model.length);
      }
    }),
    { numRuns: 30 },
  );
});

it('a mailbox keeps no reference to a removed message', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const mailbox = new Mailbox();
  const taken = (() => {
    const letter = message('1');
    mailbox.push(letter);
    return new WeakRef(letter);
  })();
  mailbox.shift();
  await new Promise(setImmediate);
  collectGarbage();
  expect(taken.deref()).toBeUndefined();
  expect(mailbox.length).toBe(0);
});
