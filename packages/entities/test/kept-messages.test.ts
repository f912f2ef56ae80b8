/** @module-tag slow */
import { PassThrough, Readable } from 'node:stream';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyEventObject, assign, createMachine, enqueueActions } from 'xstate';
import {
  type Entities,
  type EntitiesOptions,
  type EntityTable,
  entities,
  exportEntities,
  importEntities,
  type KeptMessage,
  sendToEntity,
} from '../src/index.ts';
import { keptRowOf } from '../src/row/kept.ts';
import { packArgument, packBytes } from '../src/values/values.ts';
import { range, TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const account = createMachine({
  id: 'account',
  context: { balance: 0, isOpen: false },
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

type Options = Pick<EntitiesOptions, 'store' | 'peers' | 'host' | 'leaseMs' | 'redact'>;

async function listed({ keptMessages }: Pick<Entities, 'keptMessages'>): Promise<KeptMessage[]> {
  const messages: KeptMessage[] = [];
  for await (const message of keptMessages.list()) messages.push(message);
  return messages;
}

async function openBank(world: TestInstances, node: string, handled: readonly string[] = [], options: Options = {}) {
  const accounts = await world.open(node, account, { shards: 2, ...options });
  const payers = await world.open(node, payerOf(handled), { shards: 2, ...options });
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
      await world.clock.advance(1_000);
    },
  };
}

const tableOf = (world: TestInstances) => world.tables.get('payer') as EntityTable;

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
    const message = { from: 'p', name: 'account', id: 'a', event: CREDIT, version: 1, code: 'EVENT_NOT_TAKEN' };
    expect(await kept()).toEqual(Array(2).fill({ ...message, key: expect.any(String), keptAt: expect.any(Number) }));
    const [first = '', second = ''] = await keys();
    await world.settle(Promise.all([drop(first), resend(second)]));
    await world.clock.advance(3_000);
    expect(await kept()).toMatchObject([message]);
    const [again = ''] = await keys();
    for (const key of [first, second, '', '\0', first.replace(/\w/g, '0'), undefined as never])
      for (const change of [resend, drop]) await expect(world.settle(change(key))).rejects.toMatchObject(NOT_FOUND);
    await bank.unlock();
    const results = await world.settle(Promise.allSettled([resend(again), bank.payers.keptMessages.resend(again)]));
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: NOT_FOUND }]);
    await world.clock.advance(3_000);
    expect([await bank.balance(), await kept()]).toEqual([5, []]);
    await world.settle(payers.close());
    await expect(drop(again)).rejects.toMatchObject({ code: 'SYSTEM_STOPPED' });
  });

  it('announces many resends once, and leaves the entities of the hosts in memory', async () => {
    const { world, pay, unlock, balance, payers } = await newBank();
    await pay(undefined, 40);
    await unlock();
    const client = await openBank(world, 'n2', [], { host: false });
    const updates = vi.spyOn(tableOf(world), 'updateOwnership');
    for (const key of await client.keys()) await world.settle(client.payers.keptMessages.resend(key));
    await world.clock.advance(3_000);
    expect(await balance()).toBe(200);
    expect(updates.mock.calls.filter(([{ member, evict }]) => member.isLeaving && !evict.length)).toHaveLength(1);
    const loads = vi.spyOn(tableOf(world), 'load');
    await world.settle(payers.get('p').send({ type: 'NOTIFY' }));
    expect(loads).not.toHaveBeenCalled();
  });

  it('names the epoch of its read in the write', async () => {
    const { world, pay, keys, payers } = await newBank();
    await pay();
    const { load } = tableOf(world);
    tableOf(world).load = (ids, _, check) => load(ids).finally(() => check?.found({ tokens: [], epoch: 'second' }));
    const commit = vi.spyOn(tableOf(world), 'commit');
    await world.settle(payers.keptMessages.drop(String(await keys())));
    expect(commit.mock.calls).toMatchObject([[[{ epoch: 'second' }]]]);
  });

  it('has messages that the erasure of another entity loads only once', async () => {
    const { world, pay, keys, payers } = await newBank();
    await pay();
    const [key = ''] = await keys();
    await world.settle(payers.get('other').create());
    const load = vi.spyOn(tableOf(world), 'load');
    await world.settle(payers.erase('other', { fields: ['reports'] }));
    expect(load.mock.calls.flatMap(([ids]) => ids).filter((id) => id.endsWith(key))).toHaveLength(1);
  });

  it('shows the inspector no secrets, and payloads only with the permission for history', async () => {
    const { world, pay } = await newBank([], { redact: ['plate'] });
    await pay({ type: 'PAY', message: { ...CREDIT, plate: 'XY-private', note: 'car XY-private', token: 'private' } });
    const reader = Reflect.get(world.nodes.system('n1').trace$, Symbol.for('synod.entityReaders')).get('payer');
    const list = (query = {}) => world.settle<{ key: string; event: string }[]>(reader.kept(query));
    const [shown] = await list({ permitsHistory: true });
    expect(shown?.event).toContain('amount');
    expect(shown?.event).not.toContain('private');
    expect(await list()).toMatchObject([{ event: 'CREDIT', to: 'account/a' }]);
    await world.settle(reader.drop({ kind: 'drop', key: shown?.key }));
    expect([await list(), world.logs.at(-1)?.code]).toEqual([[], 'ENTITY_OPERATED']);
  });

  it('follows a reload, and survives an export', async () => {
    const start = async (node: string) => {
      const system = await createSystem({ node, reuse: `kept-${node}`, log: false, storage: createMemoryStorage() });
      onTestFinished(() => system.shutdown());
      return system;
    };
    const source = await start('source');
    const target = await start('target');
    const options = { name: 'payer', machine: payerOf([]), shards: 2 };
    await entities({ system: source, name: 'account', machine: account, shards: 2 });
    const payers = await entities({ system: source, ...options });
    await payers.get('p').create();
    await payers.get('p').send({ type: 'PAY' });
    await expect.poll(() => listed(payers)).toHaveLength(1);
    const to = new PassThrough();
    const [chunks] = await Promise.all([to.toArray(), exportEntities({ system: source, to })]);
    expect(await importEntities({ system: target, from: Readable.from(chunks) })).toMatchObject({ entities: 1 });
    const receiver = (await entities({ system: target, name: 'account', machine: account })).get('a');
    const imported = await entities({ system: target, ...options });
    await entities({ system: target, ...options });
    expect(await listed(imported)).toEqual(await listed(payers));
    await receiver.create();
    await receiver.send({ type: 'OPEN' });
    for await (const { key } of imported.keptMessages.list()) await imported.keptMessages.resend(key);
    await receiver.waitFor(({ context }) => context.balance === 5);
  });
});

it.each([
  ['THROW', { amount: 5 }, 'paying', ['ENTITY_MESSAGE_IN_DOUBT']],
  ['CREDIT', { amount: 5 }, 'paying', ['ENTITY_MESSAGE_IN_DOUBT']],
  ['CREDIT', { items: [5] }, 'paying', ['ENTITY_MESSAGE_IN_DOUBT']],
  ['CREDIT', 0, 'paying', ['ENTITY_MESSAGE_IN_DOUBT']],
  ['THROW', {}, 'refunded', []],
  ['CREDIT', {}, 'refunded', []],
  ['THROW', undefined, 'refunded', []],
  ['THROW', null, 'refunded', []],
  ['CREDIT', { amount: undefined, items: [] }, 'refunded', []],
])(
  'a rejected message %s that has created its receiver with %j leaves its sender %s',
  async (type, input, ...expected) => {
    const world = new TestInstances();
    const sender = createMachine({
      id: 'payer',
      initial: 'paying',
      states: {
        paying: {
          entry: sendToEntity('account', 'new', { type }, { input }),
          on: Object.fromEntries(BOTH.map((report) => [report, 'refunded'])),
        },
        refunded: {},
      },
    });
    await world.open('a', account);
    const payers = await world.open('a', sender);
    await world.settle(payers.get('p').create());
    await world.clock.advance(10_000);
    const codes = (await world.settle(listed(payers))).map(({ code }) => code);
    expect([(await world.settle(payers.get('p').getSnapshot()))?.value, codes]).toEqual(expected);
  },
);

describe('a rejected message', () => {
  const NOT_TAKEN = 'EVENT_NOT_TAKEN';
  const MISSING = 'ENTITY_NOT_FOUND';

  it.each<[string, string[], object, string[], string[]]>([
    ['a guard refuses it', BOTH, {}, [`entity.notTaken ${NOT_TAKEN}`], []],
    ['its event is unknown', BOTH, { message: { type: 'ODD' } }, [`entity.notTaken ${NOT_TAKEN}`], []],
    ['its receiver throws', BOTH, { message: { type: 'THROW' } }, ['entity.undelivered EVENT_REFUSED'], []],
    ['its sender lacks entity.notTaken', ['entity.undelivered'], {}, [], [NOT_TAKEN]],
    ['its sender lacks entity.undelivered', ['entity.notTaken'], { to: 'b' }, [], [MISSING]],
    ['a guard refuses the report', BOTH, { message: { ...CREDIT, isIgnored: true } }, [], [NOT_TAKEN]],
    ['only a wildcard matches entity.notTaken', ['*'], {}, [], [NOT_TAKEN]],
    [
      'a wildcard matches entity.undelivered',
      ['*'],
      { to: 'b' },
      [`entity.undelivered ${MISSING}`],
      ['ENTITY_MESSAGE_IN_DOUBT'],
    ],
    [
      'a partial wildcard matches',
      ['entity.*'],
      { to: 'b' },
      [`entity.undelivered ${MISSING}`],
      ['ENTITY_MESSAGE_IN_DOUBT'],
    ],
    ['it is optional and ignored', BOTH, { type: 'NOTIFY' }, [], []],
    ['it is optional and reported', BOTH, { type: 'NOTIFY', to: 'b' }, [`entity.undelivered ${MISSING}`], []],
    ['it is optional and unhandled', [], { type: 'NOTIFY', to: 'b' }, [], []],
    ['its sender has finished', BOTH, { type: 'LAST' }, [], [NOT_TAKEN]],
  ])('has one fate if %s', async (_, handled, event, reported, codes) => {
    const { world, payers, pay, reports, kept } = await newBank(handled);
    await pay({ type: 'PAY', ...event });
    expect([await reports(), (await kept()).map(({ code }) => code)]).toEqual([reported, codes]);
    const logged = world.logs.filter(({ code }) => code === 'ENTITY_MESSAGE_KEPT');
    expect(logged.map(({ text }) => text.includes('may have refunded'))).toEqual(
      codes.map((code) => code === 'ENTITY_MESSAGE_IN_DOUBT'),
    );
    expect(await world.settle(payers.get('p').getSnapshot())).toMatchObject({ waiting: { unsent: 0 } });
  });

  it('outlives its sender, is not reported to a new one, and is no entity', async () => {
    const { world, accounts, payers, pay, reports, kept } = await newBank(BOTH, { store: undefined });
    await world.settle(accounts.close());
    await pay();
    await world.settle(Promise.all([payers.get('p').delete(), payers.get('p').create()]));
    await world.open('n1', account, { store: undefined });
    await world.clock.advance(6_000);
    expect(await reports()).toEqual([]);
    await world.settle(payers.get('p').delete());
    await world.clock.advance(5 * 86_400_000);
    expect(await kept()).toMatchObject([{ from: 'p' }]);
    expect(await world.ids(payers.list())).toEqual([]);
    expect(await world.settle(payers.count())).toMatchObject({ total: 0 });
    expect(await world.settle(payers.migrateAll())).toMatchObject({ checked: 0 });
    expect(payers.status().active).toBe(0);
  });

  it('stays, whatever its age and the number of newer ones', async () => {
    const DAY = 86_400_000;
    const world = new TestInstances();
    await world.clock.advance(400 * DAY);
    const { payers } = await newBank([], { leaseMs: 100_000 }, world);
    const token = payers.status().ownership.shards[0]?.token as number;
    const writeOf = (type: string, at: number) => {
      const message = { key: `m${at}`, name: 'account', id: 'a', event: packArgument('account', 'event', { type }) };
      const { id, content } = keptRowOf({ from: 'p', message, code: NOT_TAKEN, at });
      return {
        id,
        shard: 0,
        token,
        revision: 1,
        status: null,
        states: [],
        wakeAt: content.expiresAt,
        data: packBytes(content),
      };
    };
    const writes = [writeOf('CREDIT', 1), ...range(10_001).map((at) => writeOf('PING', 399 * DAY + at))];
    await tableOf(world).commit(writes);
    await world.clock.advance(2 * 3_600_000);
    expect(await tableOf(world).load(writes.map(({ id }) => id))).toHaveLength(writes.length);
  });
});

describe.each([
  ['lost', false],
  ['late', false],
  ['refused', true],
  ['lost', true],
] as const)('if any one commit is %s (crash: %s)', (fault, isCrash) => {
  type Bank = Awaited<ReturnType<typeof newBank>>;

  /** Yields the bank after each run. The host that follows a crash takes all reports. */
  async function* runs(handled: string[], begin: (bank: Bank) => Promise<unknown>) {
    for (let nth = 0; ; nth++) {
      const bank = await newBank(handled, { leaseMs: 3_000 });
      const { world } = bank;
      let commits = 0;
      await begin(bank);
      world.storeFault = (_, method) => {
        if (method !== 'commit' || commits++ !== nth) return undefined;
        if (isCrash) queueMicrotask(() => void world.kill('n1'));
        return fault;
      };
      await world.clock.advance(1_500);
      if (commits <= nth) return expect(nth).toBeGreaterThan(1);
      const next = isCrash ? await openBank(world, 'n2', BOTH) : bank;
      await world.clock.advance(6_000);
      yield next;
    }
  }

  it.each([[[]], [BOTH]])('a message is either reported or kept (%j)', async (handled) => {
    const begin = async ({ world, payers }: Bank) => {
      let isStored = false;
      void payers
        .get('p')
        .send({ type: 'PAY' })
        .then(() => (isStored = true));
      while (!isStored) await world.clock.advance(1);
    };
    for await (const { reports, kept } of runs(handled, begin))
      expect([await reports(), await kept()].flat()).toHaveLength(1);
  });

  it.each([true, false])('a resent message takes effect once, or is kept once (open: %s)', async (isOpen) => {
    const begin = async ({ pay, unlock, keys, payers }: Bank) => {
      await pay();
      if (isOpen) await unlock();
      payers.keptMessages.resend(String(await keys())).catch(() => {});
    };
    for await (const { balance, reports, kept } of runs([], begin))
      expect([Number(await balance()) + 5 * (await kept()).length, await reports()]).toEqual([5, []]);
  });
});

describe('the reports of many rejected messages', () => {
  const COUNT = 200;

  /** Sends to missing accounts, and counts the reports. `react` says what else a report does. */
  async function broadcast(react: (to: number) => 'throw' | 'end' | undefined) {
    const reaction = ({ event }: { event: AnyEventObject }) => react(Number(event.id));
    const count = assign(({ context }: { context: { reports: number } }) => ({ reports: context.reports + 1 }));
    const machine = createMachine({
      id: 'payer',
      context: { reports: 0 },
      entry: enqueueActions(({ enqueue }) => {
        for (const to of range(COUNT)) enqueue(sendToEntity('account', `${to}`, CREDIT));
      }),
      initial: 'active',
      states: { active: {}, ended: { type: 'final' } },
      on: {
        'entity.undelivered': [
          { guard: (args) => reaction(args) === 'throw', actions: assign(() => JSON.parse('')) },
          { guard: (args) => reaction(args) === 'end', target: '.ended', actions: count as never },
          { actions: count as never },
        ],
      },
    });
    const world = new TestInstances();
    await world.open('n1', account);
    const payers = await world.open('n1', machine, { historyMs: 86_400_000 });
    const commit = vi.spyOn(tableOf(world), 'commit');
    const payer = payers.get('p');
    await world.settle(payer.create());
    await world.clock.advance(60_000);
    const snapshot = await world.settle(payer.getSnapshot());
    const history = await world.settle(Array.fromAsync(payer.history()));
    return {
      commits: commit.mock.calls.length,
      status: snapshot?.status,
      reports: snapshot?.context.reports ?? 0,
      unsent: snapshot?.waiting.unsent,
      kept: (await world.settle(listed(payers))).length,
      parkings: history.filter(({ kind }) => kind === 'parked').length,
    };
  }

  it('share commits', async () => {
    const { commits, ...result } = await broadcast(() => undefined);
    expect(result).toMatchObject({ status: 'active', reports: COUNT, unsent: 0, kept: 0 });
    expect(commits).toBeLessThan(COUNT / 10);
  });

  it('are kept if an earlier one ends their sender', async () => {
    const { status, reports, unsent, kept } = await broadcast((to) => (to === 20 ? 'end' : undefined));
    expect([status, reports + kept, unsent]).toEqual(['done', COUNT, 0]);
    expect(kept).toBeGreaterThan(0);
  });

  it('are all taken before those that throw park their sender', async () => {
    const result = await broadcast((to) => (to % 4 === 0 ? 'throw' : undefined));
    expect(result).toMatchObject({ status: 'parked', parkings: 1, reports: 150, unsent: 50, kept: 0 });
  });

  it('park their sender once if all throw', async () => {
    const result = await broadcast(() => 'throw');
    expect(result).toMatchObject({ status: 'parked', parkings: 1, reports: 0, unsent: COUNT, kept: 0 });
  });
});

describe('a message without a transition of its own', () => {
  const counts = { actions: assign({ count: 1 }) };
  const isDue = ({ context, event }: { context: { count?: number }; event: AnyEventObject }) =>
    event.amount && !context.count;
  it.each<[string, object, boolean]>([
    ['creates its receiver with values', {}, true],
    ['causes an `always` transition', { always: { guard: isDue, ...counts } }, true],
    ['is only logged by a wildcard', { on: { '*': { actions: () => {} } } }, true],
    ['reaches a wildcard behind its guard', { on: { CREDIT: { guard: () => false, ...counts }, '*': counts } }, true],
    ['is stored by a wildcard', { on: { '*': counts } }, false],
  ])('is not refunded if it %s', async (name, config, isKept) => {
    const world = new TestInstances();
    const accounts = await world.open('n1', createMachine({ id: 'account', ...config }));
    const refund = vi.fn();
    const payers = await world.open(
      'n1',
      createMachine({
        id: 'payer',
        entry: sendToEntity('account', 'a', CREDIT, { input: { amount: 5 } }),
        on: { 'entity.notTaken': { actions: () => refund() } },
      }),
    );
    if (!name.startsWith('creates')) await world.settle(accounts.get('a').create());
    await world.settle(payers.get('p').create());
    await world.clock.advance(1_000);
    expect(await world.settle(listed(payers))).toMatchObject(isKept ? [{ code: 'ENTITY_MESSAGE_IN_DOUBT' }] : []);
    expect(refund).not.toHaveBeenCalled();
  });
});
