import { expect, it, vi } from 'vitest';
import { type AnyEventObject, assign, createMachine } from 'xstate';
import { type EntitiesOptions, entities, type KeptMessage, sendToEntity } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { range, TestInstances } from './instances.ts';

const CREDIT = { type: 'CREDIT', sum: 10 };
const CENTS = { events: { CREDIT: (old: AnyEventObject) => ({ ...old, sum: 100 * old.sum }) } };

const account = createMachine({
  id: 'account',
  context: { sum: 0 },
  on: { CREDIT: { actions: assign({ sum: ({ context, event }) => context.sum + event.sum }) } },
});

async function newBank(sending = {}, world = new TestInstances()) {
  const payer = createMachine({ id: 'payer', entry: sendToEntity('account', 'a', CREDIT, sending) });
  const payers = await world.open('n1', payer, { shards: 2 });
  const read = async (resent: boolean) => {
    const messages: KeptMessage[] = [];
    for await (const message of payers.keptMessages.list({ resent })) messages.push(message);
    return messages;
  };
  const open = (versions: Pick<EntitiesOptions, 'version' | 'migrate' | 'host'> = {}) =>
    world.open('n1', account, { shards: 2, ...versions });
  const list = (resent = false) => world.clock.advance(30_000).then(() => world.settle(read(resent)));
  return { world, payers, open, list };
}

it('lists a resent message with its version until it is delivered', async () => {
  const { world, payers, open, list } = await newBank();
  const first = await open();
  await world.settle(payers.get('p').create());
  const [kept] = (await list()) as [KeptMessage];
  expect([kept.version, await list(true)]).toEqual([1, []]);
  await world.settle(first.get('a').create().then(first.close));
  await world.settle(payers.keptMessages.resend(kept.key));
  const keptAt = expect.closeTo(kept.keptAt + 60_000, -4);
  expect([await list(), await list(true)]).toEqual([[], [{ ...kept, code: 'ENTITY_UNDELIVERED', keptAt }]]);
  const second = await open({ version: 2, migrate: { 1: CENTS } });
  expect([await list(), await list(true)]).toEqual([[], []]);
  expect(await world.settle(second.get('a').getSnapshot())).toMatchObject({ context: { sum: 1_000 } });
});

it('lists all that is needed to send a message without a version by hand', async () => {
  const world = new TestInstances();
  const sending = { input: { owner: 'ann' } };
  const old = await newBank(sending, world);
  await world.settle(old.payers.get('p').create().then(old.payers.close));
  const { payers, open, list } = await newBank(sending, world);
  const receiver = (await open({ version: 2, migrate: { 1: CENTS } })).get('a');
  const [{ key, event, input, version }] = (await list()) as [KeptMessage];
  expect([version, input]).toEqual([null, { owner: 'ann' }]);
  expect(world.logs.find(({ code }) => code === 'ENTITY_MESSAGE_KEPT')?.text).toContain('send it by hand');
  await world.settle(receiver.getOrCreate(input as object));
  const { context } = await world.settle(receiver.send(CENTS.events.CREDIT(event), { key }));
  await world.settle(payers.keptMessages.drop(key));
  expect([context.sum, await list()]).toEqual([1_000, []]);
});

it.each([
  ['the same version', { version: 2, migrate: { 1: CENTS } }, 10],
  ['an earlier version', {}, 1_000],
])('gives a message %s of a receiver that has closed before its sender', async (_, former, sum) => {
  const { world, payers, open } = await newBank();
  const closed = await open(former);
  await world.settle(closed.get('a').create().then(closed.close));
  await world.settle(payers.get('p').create().then(payers.close));
  const { list } = await newBank({}, world);
  const accounts = await open({ version: 2, migrate: { 1: CENTS } });
  expect(await list()).toEqual([]);
  expect(await world.settle(accounts.get('a').getSnapshot())).toMatchObject({ context: { sum } });
});

it('does not give a new sender the version of a receiver that has closed before it opened', async () => {
  const { world, payers: old, open } = await newBank();
  const closed = await open();
  await world.settle(closed.get('a').create().then(closed.close).then(old.close));
  const { payers, list } = await newBank({}, world);
  await world.settle(payers.get('p').create());
  const accounts = await open({ version: 2, migrate: { 1: CENTS } });
  expect(await list()).toEqual([]);
  expect(await world.settle(accounts.get('a').getSnapshot())).toMatchObject({ context: { sum: 10 } });
});

it('refuses the step of an actor that is no entity, whose message would be lost', async () => {
  const world = new TestInstances();
  await world.start('n1');
  const job = createMachine({
    initial: 'due',
    states: { due: { on: { PAY: { target: 'paid', actions: sendToEntity('account', 'a', CREDIT) } } }, paid: {} },
  });
  for (const persist of [true, false]) {
    const actor = await world.settle(world.nodes.system('n1').spawn(`job-${persist}`, job, { persist }));
    await expect(world.settle(actor.dispatch({ type: 'PAY' }))).rejects.toMatchObject({
      code: 'EVENT_REFUSED',
      cause: { code: 'ENTITY_REQUIRED' },
    });
    expect(actor.getSnapshot().value).toBe('due');
  }
});

it('lists the kept messages of one sender in the order of sending', async () => {
  const world = new TestInstances();
  const entry = range(12).map((sum) => sendToEntity('payer', 'nobody', { type: 'CREDIT', sum }));
  const payers = await world.open('n1', createMachine({ id: 'payer', entry }), { store: undefined });
  await world.settle(payers.get('p').create());
  await world.clock.advance(1_000);
  const sums = [];
  for await (const { event } of payers.keptMessages.list()) sums.push(event.sum);
  expect(sums).toEqual(range(12));
});

it('stores the version of a receiver that opens after the step, while the message still waits', async () => {
  const { world, payers, open } = await newBank();
  await world.settle(payers.get('p').create());
  await open({ host: false });
  await world.clock.advance(1_000);
  await world.kill('n1');
  const { list } = await newBank({}, world);
  await open({ version: 2, migrate: { 1: CENTS } });
  expect(await list()).toMatchObject([{ code: 'ENTITY_NOT_FOUND', version: 1 }]);
});

it('creates no entity while the kind of its receiver is opening', async () => {
  const world = new TestInstances();
  await world.start('n1');
  const system = world.nodes.system('n1');
  const store = localStore();
  const machine = createMachine({ entry: sendToEntity('account', 'a', CREDIT) });
  const payers = await entities({ system, store, name: 'payer', machine });
  const slow: typeof store = { open: (table) => world.sleep(3_000).then(() => store.open(table)) };
  void entities({ system, store: slow, name: 'account', machine: account });
  const created = vi.fn();
  void payers.get('p').create().then(created);
  await world.clock.advance(2_900);
  expect(created).not.toHaveBeenCalled();
  await world.clock.advance(1_000);
  expect(created).toHaveBeenCalled();
});
