/** @module-tag slow */
import { describe, expect, it } from 'vitest';
import { type AnyEventObject, assign, createMachine } from 'xstate';
import { type Entities, type EntitiesOptions, type KeptMessage, sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const account = createMachine({
  id: 'account',
  context: { balance: 0, isOpen: false },
  initial: 'active',
  states: { active: { on: { END: 'ended' } }, ended: { type: 'final' } },
  on: {
    OPEN: { actions: assign({ isOpen: true }) },
    CREDIT: {
      guard: ({ context }) => context.isOpen,
      actions: assign({ balance: ({ context, event }) => context.balance + event.amount }),
    },
    THROW: { actions: assign(() => JSON.parse('')) },
  },
});

const CREDIT = { type: 'CREDIT', amount: 5 };
const NOT_FOUND = { code: 'ENTITY_MESSAGE_NOT_FOUND' };
const BOTH = ['entity.notTaken', 'entity.undelivered'];

/** A sender that records the reports in `handled`. */
function payerOf(handled: readonly string[]) {
  type Args = { context: { reports: string[] }; event: AnyEventObject };
  const pay = (optional: boolean) =>
    sendToEntity(
      'account',
      ({ event }: Args) => event.to ?? 'a',
      ({ event }: Args) => event.message ?? CREDIT,
      { optional },
    );
  const report = {
    guard: ({ event }: Args) => !event.event?.isIgnored,
    actions: assign(({ context, event }: Args) => ({ reports: [...context.reports, `${event.type} ${event.code}`] })),
  };
  return createMachine({
    id: 'payer',
    context: { reports: [] as string[] },
    initial: 'active',
    states: { active: { on: { LAST: { target: 'ended', actions: pay(false) } } }, ended: { type: 'final' } },
    on: {
      PAY: { actions: pay(false) },
      NOTIFY: { actions: pay(true) },
      ...(Object.fromEntries(handled.map((type) => [type, report])) as object),
    },
  });
}

type Options = Pick<EntitiesOptions, 'store' | 'peers' | 'host' | 'leaseMs'>;

async function listed({ keptMessages }: Pick<Entities, 'keptMessages'>): Promise<KeptMessage[]> {
  const messages: KeptMessage[] = [];
  for await (const message of keptMessages.list()) messages.push(message);
  return messages;
}

async function openBank(world: TestInstances, node: string, handled: readonly string[] = [], options: Options = {}) {
  const accounts = await world.open(node, account, options);
  const payers = await world.open(node, payerOf(handled), options);
  const kept = () => world.settle(listed(payers));
  return {
    world,
    accounts,
    payers,
    kept,
    keys: async () => (await kept()).map(({ key }) => key),
    balance: async () => (await world.settle(accounts.get('a').getSnapshot()))?.context.balance,
    reports: async () => (await world.settle(payers.get('p').getSnapshot()))?.context.reports,
    unlock: () => world.settle(accounts.get('a').send({ type: 'OPEN' })),
    async pay(event: AnyEventObject = { type: 'PAY' }, count = 1) {
      await world.settle(Promise.all(range(count).map(() => payers.get('p').send(event))));
      await pass(world, 1_000);
    },
  };
}

const pass = (world: TestInstances, ms: number) => world.settle(world.sleep(ms));

async function newBank(handled: readonly string[] = [], options: Options = {}, world = new TestInstances()) {
  const bank = await openBank(world, 'n1', handled, options);
  await world.settle(Promise.all([bank.accounts.get('a').create(), bank.payers.get('p').create()]));
  return bank;
}

describe('keptMessages', () => {
  it.each<[string, () => Options, Options | undefined]>([
    ['the local store', () => ({ store: undefined }), undefined],
    ['the replicated store', () => ({ store: undefined, peers: [] }), undefined],
    ['a shared store, from a client', () => ({}), { host: false }],
    ['a custom store, from a client', () => ({ store: new CustomStore() }), { host: false }],
    ['a custom store, from another host', () => ({ store: new CustomStore() }), {}],
  ])('lists, resends and drops on %s', async (_, optionsOf, other) => {
    const options = optionsOf();
    const bank = await newBank([], options);
    const { world, payers, kept, keys } = other ? await openBank(bank.world, 'n2', [], { ...options, ...other }) : bank;
    const { resend, drop } = payers.keptMessages;
    await bank.pay(undefined, 2);
    const message = { from: 'p', name: 'account', id: 'a', event: CREDIT, code: 'EVENT_NOT_TAKEN' };
    expect(await kept()).toEqual(Array(2).fill({ ...message, key: expect.any(String), keptAt: expect.any(Number) }));
    const [first = '', second = ''] = await keys();
    await world.settle(Promise.all([drop(first), resend(second)]));
    await pass(world, 3_000);
    expect(await kept()).toMatchObject([message]);
    const [again = ''] = await keys();
    for (const key of [first, second, '', '\0', first.replace(/\w/g, '0'), undefined as never])
      for (const change of [resend, drop]) await expect(world.settle(change(key))).rejects.toMatchObject(NOT_FOUND);
    await bank.unlock();
    const results = await world.settle(Promise.allSettled([resend(again), bank.payers.keptMessages.resend(again)]));
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: NOT_FOUND }]);
    await pass(world, 3_000);
    expect([await bank.balance(), await kept()]).toEqual([5, []]);
    await world.settle(payers.close());
    await expect(drop(again)).rejects.toMatchObject({ code: 'SYSTEM_STOPPED' });
  });
});
