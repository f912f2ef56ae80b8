import { AsyncLocalStorage } from 'node:async_hooks';
import { asAssign } from '@synod/protocol';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, createMachine, fromPromise, setup } from 'xstate';
import { type StoredChange, type StoredMachineOptions, storedMachine } from '../src/index.ts';
import { Keys } from '../src/keys.ts';
import { START, Table } from './rows.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

const note = (text: unknown) => ({ type: 'NOTE', text });

function notebookOf(action: (args: { event: AnyEventObject }) => unknown = () => {}, work = async () => {}) {
  return setup({ actors: { work: fromPromise(work) } }).createMachine({
    context: { notes: [] as unknown[] },
    initial: 'idle',
    on: {
      NOTE: { actions: [assign({ notes: ({ context, event }) => [...context.notes, event.text] }), action] },
      ECHO: { actions: ({ self }) => self.send(note('echo')) },
      TOUCH: { actions: assign({}) },
    },
    states: {
      idle: { on: { WORK: 'working', WAIT: 'waiting' } },
      waiting: { after: { [HOUR]: 'working' } },
      working: { invoke: { src: 'work', onDone: 'idle' } },
    },
  });
}

async function created(machine = notebookOf(), options: (table: Table) => Parameters<Table['open']>[1] = () => ({})) {
  const table = new Table();
  await table.open(machine).create('1');
  return { table, stored: table.open(machine, options(table)), notes: () => table.snapshotOf('1').context.notes };
}

const nextTurn = () => new Promise(setImmediate);

describe('the calls of one process for one id', () => {
  it('are stored in their order, with one load each', async () => {
    let loads = 0;
    const { stored, notes } = await created(notebookOf(), (table) => ({
      async load(id) {
        if (loads++ % 3 === 0) await nextTurn();
        return table.load(id);
      },
    }));
    const texts = Array.from({ length: 200 }, (_, at) => at);
    await Promise.all(texts.map((text) => stored.send('1', note(text))));
    expect(notes()).toEqual(texts);
    expect(loads).toBe(200);
  });

  it('share their order if their ids are equal objects', async () => {
    const delays = [nextTurn];
    const { stored, notes } = await created(notebookOf(), (table) => ({
      load: async () => Promise.resolve(delays.pop()?.()).then(() => table.load('1')),
      save: (_, change, revision) => table.save('1', change, revision),
    }));
    const ids = [
      { shop: 1, order: 2 },
      { order: 2, shop: 1 },
    ];
    await Promise.all(ids.map((id, at) => stored.send(id as never, note(at))));
    expect(notes()).toEqual([0, 1]);
  });

  it('let the event of an action go before the next call, and go on after a failure', async () => {
    const { table, stored, notes } = await created();
    table.fault = ({ event }) => (event?.text === 'lost' ? 'refused' : undefined);
    await Promise.allSettled([{ type: 'ECHO' }, note('lost'), note('last')].map((event) => stored.send('1', event)));
    expect(notes()).toEqual(['echo', 'last']);
  });

  it('do not wait for promises and async actions, which may call the row themselves', async () => {
    const action = ({ event }: { event: AnyEventObject }) =>
      event.text === 'outer' && site.stored.send('1', note('inner'));
    const work = async () => void (await site.stored.send('1', note('outer')));
    const site: Awaited<ReturnType<typeof created>> = await created(notebookOf(action, work));
    expect((await site.stored.send('1', { type: 'WORK' })).snapshot.value).toBe('idle');
    expect(site.notes()).toEqual(['outer', 'inner']);
  });

  it('each run in the async context of their caller', async () => {
    const caller = new AsyncLocalStorage<string>();
    onTestFinished(() => caller.disable());
    const seen: string[] = [];
    const see = (what: string) => void seen.push(`${caller.getStore()} ${what}`);
    const machine = notebookOf(
      () => see('acts'),
      async () => see('works'),
    );
    const { stored } = await created(machine, (table) => ({
      load: (id) => see('loads') ?? table.load(id),
      save: (id, change, revision) => see('saves') ?? table.save(id, change, revision),
    }));
    await Promise.all([
      caller.run('ann', () => stored.send('1', { type: 'WORK' })),
      caller.run('bob', () => stored.send('1', note(1))),
    ]);
    const of = (name: string) => seen.filter((line) => line.startsWith(name)).map((line) => line.slice(4));
    expect([of('ann'), of('bob')]).toEqual([
      ['loads', 'saves', 'works', 'loads', 'saves'],
      ['loads', 'saves', 'acts'],
    ]);
  });

  it('do not hold up another id, a read or a transaction, and get past a load that hangs', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const hanging = [new Promise<never>(() => {})];
    const { table, stored, notes } = await created(notebookOf(), (table) => ({
      load: (id) => hanging.pop() ?? table.load(id),
    }));
    void stored.send('1', note('hangs'));
    const later = ['second', 'third'].map((text) => stored.send('1', note(text)));
    await stored.create('2');
    await stored.send('1', note('in a transaction'), { rows: table, defer() {} });
    expect((await stored.get('1'))?.snapshot.context.notes).toEqual(['in a transaction']);
    await vi.advanceTimersByTimeAsync(10_000);
    await Promise.all(later);
    expect(notes()).toEqual(['in a transaction', 'second', 'third']);
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('the calls of one process, with a storedMachine for each', () => {
  type Options = Partial<StoredMachineOptions<AnyStateMachine, number>>;
  const open = (table: Table, machine: AnyStateMachine, options?: Options) =>
    storedMachine({ machine, load: (id) => table.load(id), save: (...args) => table.save(...args), ...options });

  it.each([
    ['provide', (machine: AnyStateMachine) => machine.provide({})],
    ['a new machine', () => notebookOf()],
  ])('are stored in their order, with one load each, after %s', async (_, copyOf) => {
    const machine = notebookOf();
    const { table, notes } = await created(machine);
    let loads = 0;
    const load = async (id: string) => {
      if (loads++ % 3 === 0) await nextTurn();
      return table.load(id);
    };
    const texts = Array.from({ length: 40 }, (_, at) => at);
    await Promise.all(texts.map((text) => open(table, copyOf(machine), { load }).send('1', note(text))));
    expect(notes()).toEqual(texts);
    expect(loads).toBe(40);
  });

  it('store all their changes in place', async () => {
    const table = new Table();
    const counter = () =>
      createMachine({ context: { count: 0 }, on: { ADD: { actions: asAssign(({ context }) => context.count++) } } });
    await open(table, counter()).create('1');
    await Promise.all(Array.from({ length: 40 }, () => open(table, counter()).send('1', { type: 'ADD' })));
    expect(table.snapshotOf('1').context.count).toBe(40);
  });

  it('let save call another machine with the same id, and the hook and an action even the same machine', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { table } = await created();
    const copy = await created();
    const audits = new Table();
    const tell = (text: string) => open(copy.table, notebookOf()).send('1', note(text));
    const machine = notebookOf(() => tell('action'));
    const save: Table['save'] = async (id, change, revision) => {
      await nextTurn();
      await open(audits, createMachine({})).create(id);
      return table.save(id, change, revision);
    };
    await open(table, machine, { save, onCommit: () => tell('hook') }).send('1', note(1));
    expect([audits.rows.size, copy.notes(), vi.getTimerCount()]).toEqual([1, ['hook', 'action'], 0]);
  });
});

describe('a save that writes and returns false', () => {
  it.each([0, 50])('applies its event once, with %i writes of another process before the next load', async (writes) => {
    const action = vi.fn();
    const { table, stored, notes } = await created(notebookOf(action), (table) => ({
      async save(id, change, revision) {
        await table.save(id, change, revision);
        const other = table.open(notebookOf());
        for (let at = 0; at < writes; at++) await other.send(id, { type: 'TOUCH' });
        return false;
      },
    }));
    expect(await stored.send('1', note('a'))).toMatchObject({ outcome: { taken: true }, isRepeat: false });
    expect(notes()).toEqual(['a']);
    expect(action).toHaveBeenCalledTimes(1);
    expect(table.codes).toEqual(['STORED_INVALID']);
  });

  it('does so in a transaction too', async () => {
    const { table, stored, notes } = await created();
    const save: Table['save'] = (...args) => table.save(...args).then(() => false);
    await stored.send('1', note('a'), { rows: { load: table.load, save }, defer() {} });
    expect(notes()).toEqual(['a']);
  });
});

describe('a key', () => {
  it('is remembered for four days, and after that while it is among the last 20', async () => {
    const { table, stored } = await created();
    const isRepeat = async (key: string) => (await stored.send('1', { type: 'TOUCH' }, { key })).isRepeat;
    for (let at = 0; at < 100; at++) await isRepeat(`k${at}`);
    table.now += 4 * DAY;
    expect(await isRepeat('k0')).toBe(true);
    table.now += HOUR;
    expect([await isRepeat('k80'), await isRepeat('k79')]).toEqual([true, false]);
    expect(JSON.parse(table.snapshotOf('1').synod).work.keyHashes[0]).toHaveLength(20 * 17);
  });

  it('keeps its outcome and its failure for as long as it stays', () => {
    const refused = { taken: false, guards: ['isOpen'] } as const;
    const first = new Keys({}, START);
    first.add('1', 'refused', undefined, refused);
    first.add('1', 'failed', undefined, { taken: true });
    first.fail('failed', 'EVENT_REFUSED');
    const late = new Keys(first.toRecord(), START + 5 * DAY);
    expect([late.outcomeOf('1', 'refused', 'any'), late.failureOf('failed')]).toEqual([refused, 'EVENT_REFUSED']);
    for (let at = 0; at < 20; at++) late.add('1', `${at}`, undefined, { taken: true });
    expect(Object.keys(new Keys(late.toRecord(), START + 5 * DAY).toRecord())).toEqual(['keyHashes']);
  });

  it('is one of 3,500 that a row takes each day, in 250 kB', () => {
    const keyAt = (at: number) => String(at).padEnd(256, '-');
    const perHour = Math.ceil(3_500 / 24);
    let record = {};
    for (let hour = 0; hour < 5 * 24; hour++) {
      const keys = new Keys(record, START + hour * HOUR + 1);
      for (let at = 0; at < perHour; at++) keys.add('1', keyAt(hour * perHour + at), undefined, { taken: true });
      record = keys.toRecord();
    }
    expect(JSON.stringify(JSON.stringify(record)).length).toBeLessThan(250_000);
    const keys = new Keys(record, START + 5 * DAY);
    const isKnown = (hour: number) => !!keys.outcomeOf('1', keyAt(hour * perHour), undefined);
    expect([22, 24, 119, 120].map(isKnown)).toEqual([false, true, true, false]);
  });

  it('is refused by a row that has no room for it, until older ones expire', async () => {
    const { table, stored } = await created();
    const touch = (at: number) => stored.send('1', { type: 'TOUCH' }, { key: String(at).padEnd(256) });
    let count = 14_690;
    const keys = new Keys({}, table.now);
    for (let at = 0; at < count; at++) keys.add('1', String(at).padEnd(256), undefined, { taken: true });
    const snapshot = table.snapshotOf('1');
    table.put('1', { ...snapshot, synod: JSON.stringify({ ...JSON.parse(snapshot.synod), work: keys.toRecord() }) });
    const fill = async () => {
      for (; count < 15_000; count++) await touch(count);
    };
    await expect(fill()).rejects.toMatchObject({ code: 'STORED_KEYS_FULL', definite: true });
    expect(table.rows.get('1')?.json?.length).toBeLessThan(260_000);
    expect((await touch(0)).isRepeat).toBe(true);
    expect((await stored.send('1', note('without a key'))).outcome.taken).toBe(true);
    table.now += 4 * DAY + HOUR;
    expect((await touch(count)).outcome.taken).toBe(true);
  });

  it('is refused with another event, but not with another order of its fields', async () => {
    const { stored, notes } = await created();
    await stored.send('1', note({ a: 1, b: 2 }), { key: 'k' });
    expect((await stored.send('1', note({ b: 2, a: 1 }), { key: 'k' })).isRepeat).toBe(true);
    const refusal = { code: 'KEY_REUSED', definite: false, details: { outcome: { taken: true } } };
    for (const event of [note({ a: 1, b: 3 }), { type: 'UNKNOWN' }])
      await expect(stored.send('1', event, { key: 'k' })).rejects.toMatchObject(refusal);
    expect(notes()).toHaveLength(1);
  });

  it('compares an instance by toJSON, and ignores only what has none', async () => {
    const { stored, notes } = await created();
    const send = (text: number, page: string) =>
      stored.send('1', { ...note(text), url: new URL(page, 'https://example.com'), reply() {} }, { key: 'k' });
    await send(1, 'a');
    expect((await send(1, 'a')).isRepeat).toBe(true);
    await expect(send(1, 'b')).rejects.toMatchObject({ code: 'KEY_REUSED' });
    await expect(send(2, 'a')).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(notes()).toEqual([1]);
  });

  it('decides alone if one of its events holds itself', async () => {
    const { stored, notes } = await created();
    const loop: unknown[] = [];
    loop.push(loop);
    await stored.send('1', { ...note(1), loop }, { key: 'a' });
    await stored.send('1', note(2), { key: 'b' });
    await stored.send('1', note(3), { key: 'a' });
    await stored.send('1', { ...note(4), loop }, { key: 'b' });
    expect(notes()).toEqual([1, 2]);
  });
});

describe('a condition', () => {
  const isEmpty = ({ context }: { context: { notes: unknown[] } }) => context.notes.length === 0;

  it('lets one of several processes pass', async () => {
    const { table, notes } = await created();
    const results = await Promise.all(
      [1, 2, 3].map((at) => table.open(notebookOf()).send('1', note(at), { if: isEmpty })),
    );
    const refused = { taken: false, guards: ['(if)'] };
    expect(results.map(({ outcome }) => outcome)).toEqual([{ taken: true }, refused, refused]);
    expect(notes()).toEqual([1]);
  });

  it('is judged after the due timers, and not for a repeated key', async () => {
    const { table, stored } = await created();
    for (const isRepeat of [false, true])
      expect(await stored.send('1', note(1), { key: 'k', if: isEmpty })).toMatchObject({
        isRepeat,
        outcome: { taken: true },
      });
    await stored.send('1', { type: 'WAIT' });
    table.now += HOUR;
    expect((await stored.send('1', note(2), { if: (snapshot) => snapshot.matches('waiting') })).outcome.taken).toBe(
      false,
    );
  });

  it.each([
    ['STORED_INVALID', async () => false],
    ['STORED_INVALID', false],
    ['EVENT_REFUSED', () => JSON.parse('{')],
  ])('that gives no answer fails with %s', async (code, condition) => {
    const { stored, notes } = await created();
    await expect(stored.send('1', note(1), { if: condition as never })).rejects.toMatchObject({ code });
    expect(notes()).toEqual([]);
  });
});

it('get shows a row as it is stored, without its due work', async () => {
  const { table, stored } = await created();
  await stored.send('1', { type: 'WAIT' });
  table.now += DAY;
  const found = await stored.get('1');
  expect(found).toMatchObject({ snapshot: { value: 'waiting' }, error: null });
  expect(found?.snapshot.can(note(1))).toBe(true);
  expect(table.changes).toHaveLength(2);
  expect(await stored.get('2')).toBeUndefined();
  expect(await stored.get('1', { rows: new Table() })).toBeUndefined();
});

describe('onCommit', () => {
  it('gets each committed change once, in order, also of timers and results', async () => {
    const seen: [string, StoredChange][] = [];
    const { table, stored } = await created(notebookOf(), () => ({ onCommit: (...args) => seen.push(args) }));
    await Promise.all([table.open(notebookOf()).send('1', note('a conflict')), stored.send('1', { type: 'WAIT' })]);
    await stored.send('1', { type: 'UNKNOWN' });
    table.now += HOUR;
    await stored.wake('1');
    expect(seen.map(([id, { state }]) => `${id} ${state.value}`)).toEqual(['1 waiting', '1 working', '1 idle']);
    expect(seen.map(([, change]) => table.changes.indexOf(change))).toEqual([2, 3, 4]);
  });

  it('waits for the commit of a transaction', async () => {
    const onCommit = vi.fn();
    const { table, stored } = await created(notebookOf(), () => ({ onCommit }));
    const rows = new Table();
    rows.put('1', table.snapshotOf('1'));
    const deferred: (() => Promise<void>)[] = [];
    await stored.send('1', { type: 'TOUCH' }, { rows, defer: (effects) => deferred.push(effects) });
    await deferred[0]?.();
    expect(onCommit).not.toHaveBeenCalled();
    table.put('1', rows.snapshotOf('1'));
    await deferred[0]?.();
    expect(onCommit).toHaveBeenCalledTimes(1);
  });

  it('is awaited, and its error goes to onError', async () => {
    const action = vi.fn();
    const onCommit = () => nextTurn().then(() => Promise.reject(new Error('no socket')));
    const { table, stored } = await created(notebookOf(action), () => ({ onCommit }));
    await stored.send('1', note(1));
    expect(table.codes).toEqual(['no socket']);
    expect(action).toHaveBeenCalledTimes(1);
  });
});
