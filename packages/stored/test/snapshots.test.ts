import { describe, expect, it, vi } from 'vitest';
import { assign, createActor, createMachine, fromPromise, sendTo, setup } from 'xstate';
import { START, Table } from './rows.ts';

const HOUR = 3_600_000;

describe('a row of plain XState', () => {
  const parcel = createMachine({ initial: 'open', states: { open: { on: { PACK: 'packed' } }, packed: {} } });
  const orderOf = (unpaid: object) =>
    setup({ actors: { parcel, remind: fromPromise(async () => 1) } }).createMachine({
      context: ({ spawn }) => ({ parcel: spawn('parcel', { id: 'parcel' }) }),
      initial: 'cart',
      on: { PACK: { actions: sendTo(({ context }) => context.parcel, { type: 'PACK' }) } },
      states: { cart: { on: { ORDER: 'unpaid' } }, unpaid, expired: { type: 'final' } },
    });
  const ORDER = [{ type: 'ORDER' }];

  it('continues with its children, runs no entry action again, and goes back to XState', async () => {
    const entry = vi.fn();
    const machine = orderOf({ entry });
    const table = new Table();
    table.writePlain('1', machine, ORDER);
    await table.open(machine).send('1', { type: 'PACK' });
    const { value, context } = createActor(machine, { snapshot: table.snapshotOf('1') }).getSnapshot();
    expect(value).toBe('unpaid');
    expect(context.parcel.getSnapshot().value).toBe('packed');
    expect(entry).toHaveBeenCalledTimes(1);
    expect(table.errors).toEqual([]);
  });

  it.each([
    [undefined, HOUR],
    [START - 1_000, HOUR - 1_000],
  ])('starts its timer at the enteredAt %s', async (enteredAt, leftMs) => {
    const machine = orderOf({ after: { [HOUR]: 'expired' } });
    const table = new Table();
    table.writePlain('1', machine, ORDER, enteredAt);
    await table.open(machine).send('1', { type: 'UNKNOWN' });
    expect(table.wakesIn('1')).toBe(leftMs);
    expect(table.errors).toEqual([]);
  });

  it.each([
    ['unknown', undefined, null],
    ['more than its delay ago', START - 2 * HOUR, null],
    ['less than its delay ago', START - 1_000, HOUR - 1_000],
  ])('starts a guarded timer, or reports it once, if its entry is %s', async (_, enteredAt, leftMs) => {
    const machine = orderOf({ after: { [HOUR]: { guard: () => true, target: 'expired' } } });
    const table = new Table();
    table.writePlain('1', machine, ORDER, enteredAt);
    for (const _ of [1, 2]) await table.open(machine).wake('1');
    expect(table.wakesIn('1')).toBe(leftMs);
    expect(table.codes).toEqual(leftMs === null ? ['SNAPSHOT_INCOMPLETE'] : []);
  });

  it('reports a timer whose delay reads the event that has entered its state', async () => {
    const machine = orderOf({ after: { grace: 'expired' } }).provide({
      delays: { grace: ({ event }: never) => Object(event).ms },
    } as never);
    const table = new Table();
    table.writePlain('1', machine, [{ type: 'ORDER', ms: 5 }]);
    expect((await table.open(machine).wake('1')).snapshot.value).toBe('unpaid');
    expect(table.errors).toMatchObject([{ code: 'SNAPSHOT_INCOMPLETE', message: expect.stringContaining('event.ms') }]);
  });

  it('has its unfinished promise called', async () => {
    const machine = orderOf({ invoke: { src: 'remind', onDone: 'expired' } });
    const table = new Table();
    table.writePlain('1', machine, ORDER);
    expect((await table.open(machine).wake('1')).snapshot.status).toBe('done');
  });

  it('may have only a value and a context', async () => {
    const machine = orderOf({ invoke: { src: 'remind', onDone: 'expired' } });
    const table = new Table();
    table.put('ended', { value: 'expired' });
    table.put('1', { value: 'unpaid', context: {} });
    expect((await table.open(machine).wake('ended')).snapshot.status).toBe('done');
    expect((await table.open(machine).wake('1')).snapshot.value).toBe('unpaid');
    expect(table.codes).toEqual(['SNAPSHOT_INCOMPLETE']);
  });

  it('that was stored after stop() goes on, with its eventless transitions and its timers', async () => {
    const machine = orderOf({ always: '.waiting', initial: 'new', states: { new: {}, waiting: {} } });
    const timed = orderOf({ after: { [HOUR]: 'expired' } });
    const table = new Table();
    const actor = createActor(machine).start().stop();
    for (const id of ['1', '2']) table.put(id, actor.getPersistedSnapshot());
    expect(table.snapshotOf('1').status).toBe('stopped');
    const { snapshot } = await table.open(machine).send('1', { type: 'ORDER' });
    expect(snapshot).toMatchObject({ status: 'active', value: { unpaid: 'waiting' } });
    await table.open(timed).send('2', { type: 'ORDER' });
    expect(table.wakesIn('2')).toBe(HOUR);
  });

  it('that is the JSON of getSnapshot() goes on without its children, and keeps its history', async () => {
    const machine = setup({ actors: { remind: fromPromise(() => new Promise(() => {})) } }).createMachine({
      initial: 'open',
      states: {
        open: {
          initial: 'a',
          states: { a: { on: { NEXT: 'b' } }, b: {}, h: { type: 'history' } },
          on: { PAUSE: 'paused' },
        },
        paused: { invoke: { id: 'remind', src: 'remind' }, on: { RESUME: 'open.h' } },
      },
    });
    const actor = createActor(machine).start();
    for (const type of ['NEXT', 'PAUSE']) actor.send({ type });
    const table = new Table();
    table.put('1', actor.getSnapshot());
    expect((await table.open(machine).send('1', { type: 'RESUME' })).snapshot.value).toEqual({ open: 'b' });
    expect(table.errors).toMatchObject([{ code: 'SNAPSHOT_INCOMPLETE', message: expect.stringContaining('"remind"') }]);
  });

  it('whose machine has failed takes no event, as under XState', async () => {
    const table = new Table();
    table.put('1', { status: 'error', error: {}, value: 'cart', context: {} });
    const result = await table.open(orderOf({})).send('1', { type: 'ORDER' });
    expect(result).toMatchObject({ snapshot: { status: 'error' }, outcome: { taken: false } });
  });

  it('keeps a field undefined that JSON has left out', async () => {
    const machine = createMachine({
      context: { user: 'ann' as unknown },
      on: { OUT: { actions: assign({ user: undefined }) } },
    });
    const table = new Table();
    table.writePlain('1', machine, [{ type: 'OUT' }]);
    for (const _ of [1, 2]) expect((await table.open(machine).wake('1')).snapshot.context.user).toBeUndefined();
  });
});

describe('a migration', () => {
  const v1 = createMachine({ context: { euros: 5, note: 'gift' }, on: { TOUCH: { actions: assign({}) } } });
  const v2 = createMachine({ context: { cents: 0 }, on: { TOUCH: { actions: assign({}) } } });
  const migrate = { 1: { context: ({ euros }: { euros: number }) => ({ cents: euros * 100 }), drops: ['euros'] } };

  it('needs plainVersion for a row without the field synod, so it never runs twice unasked', async () => {
    const table = new Table();
    table.writePlain('1', v1);
    const { snapshot } = await table.open(v2, { version: 2, migrate, plainVersion: 1 }).wake('1');
    expect(snapshot.context).toEqual({ cents: 500 });
    table.writePlain('1', v2, [{ type: 'TOUCH' }]);
    const refusal = { code: 'SNAPSHOT_VERSION_UNKNOWN' };
    await expect(table.open(v2, { version: 2, migrate }).wake('1')).rejects.toMatchObject(refusal);
    expect(table.snapshotOf('1').context).toEqual({ cents: 500 });
  });

  it('is refused for a snapshot that load has made up, because load may do so again after the save', async () => {
    const table = new Table();
    table.put('1', { value: {}, context: { euros: 5 } });
    const stored = table.open(v2, { version: 2, migrate, plainVersion: 1 });
    await expect(stored.wake('1')).rejects.toMatchObject({ code: 'SNAPSHOT_VERSION_UNKNOWN' });
  });

  it('keeps a dropped field for recover, and old code refuses its result', async () => {
    const table = new Table();
    await table.open(v1).create('1');
    const stored = table.open(v2, { version: 2, migrate });
    // A read shows the migrated row, and leaves the warning to the step that stores it.
    expect((await stored.get('1'))?.snapshot.context).toEqual({ cents: 500 });
    await stored.send('1', { type: 'TOUCH' });
    expect(table.codes).toEqual(['CONTEXT_DROPPED']);
    await expect(table.open(v1).wake('1')).rejects.toMatchObject({ code: 'SNAPSHOT_MISMATCH' });
    const repaired = table.open(v2, { version: 3, migrate: { ...migrate, 2: { recover: [1] } } });
    expect((await repaired.wake('1')).snapshot.context).toEqual({ cents: 500, note: 'gift' });
  });
});

describe('the values of a context', () => {
  const machine = createMachine({ context: ({ input }) => ({ value: input }) });

  it('come back with their types', async () => {
    const value = {
      date: new Date(START),
      invalid: new Date(Number.NaN),
      map: new Map<unknown, unknown>([[new Date(1), new Set([2n, undefined])]]),
      numbers: [Number.NaN, Infinity, -Infinity, undefined, null],
      absent: undefined,
      error: new TypeError('wrong', { cause: 'typo' }),
      text: 'half a pair: \ud800',
    };
    const table = new Table();
    await table.open(machine).create('1', value);
    expect((await table.open(machine).wake('1')).snapshot.context.value).toStrictEqual(value);
  });

  it('share nothing with the object that load returns, which stays as it is', async () => {
    const contextOf = () => ({ list: [{ at: new Date(START) }], prices: new Map([['tea', new Set([1n])]]), own: {} });
    const parent = setup({ actors: { child: createMachine({ context: contextOf }) } }).createMachine({
      context: contextOf,
      invoke: { id: 'child', src: 'child' },
    });
    const table = new Table();
    await table.open(parent).create('1');
    const loaded = table.snapshotOf('1');
    const { snapshot } = await table.open(parent, { load: () => ({ snapshot: loaded, revision: 1 }) }).wake('1');
    expect(snapshot.context).toEqual(contextOf());
    expect(snapshot.children.child.getSnapshot().context).toEqual(contextOf());
    expect(snapshot.context.own).not.toBe(loaded.context.own);
    expect(loaded).toStrictEqual(table.snapshotOf('1'));
  });

  it('may be Maps and Sets in a row of plain XState, as in a storage that clones values', async () => {
    const context = { value: new Map([['tags', new Set(['new'])]]) };
    const stored = new Table().open(machine, { load: () => ({ snapshot: { value: {}, context }, revision: 1 }) });
    expect((await stored.create('1')).snapshot.context).toEqual(context);
  });

  it('follow an edit of the row', async () => {
    const table = new Table();
    await table.open(machine).create('1', { date: new Date(START), absent: undefined });
    table.put('1', { ...table.snapshotOf('1'), context: { value: { absent: 'set' } } });
    expect((await table.open(machine).wake('1')).snapshot.context.value).toEqual({ absent: 'set' });
  });

  it.each([new Date(START), undefined, new Error('down'), new Map(), 1n])(
    'stay null if load clears %s',
    async (value) => {
      const table = new Table();
      await table.open(machine).create('1', value);
      table.put('1', { ...table.snapshotOf('1'), context: { value: null } });
      expect((await table.open(machine).wake('1')).snapshot.context.value).toBeNull();
    },
  );

  it('have the fields of an error where plain XState stores them, and come back whole', async () => {
    const cause = Object.assign(new TypeError('reset'), { name: 'SocketError', at: new Date(START) });
    const error = Object.assign(new Error('busy', { cause }), { status: 429, ids: new Set([cause]) });
    const value = { list: [error], named: cause };
    const table = new Table();
    await table.open(machine).create('1', value);
    const plain = JSON.parse(JSON.stringify(value, (_, part) => (part instanceof Set ? [...part] : part)));
    expect(table.snapshotOf('1').context.value).toEqual(plain);
    const [restored] = (await table.open(machine).wake('1')).snapshot.context.value.list;
    expect(restored).toMatchObject({ message: 'busy', stack: error.stack, status: 429 });
    for (const each of [restored.cause, ...restored.ids]) {
      expect(each).toBeInstanceOf(Error);
      expect([each.message, { ...each }]).toEqual(['reset', { name: 'SocketError', at: new Date(START) }]);
    }
  });

  it('are stored without NUL, which jsonb refuses', async () => {
    const value = { 'a\0': [new Date(START), 'b\0'], error: new Error('c\0'), likeAnEscape: '\ufdd0\ufdef0000' };
    const table = new Table();
    await table.open(machine).create('1', value);
    const texts: unknown[] = [];
    JSON.stringify(table.snapshotOf('1'), (key, part) => texts.push(key, part) && part);
    expect(texts.filter((text) => typeof text === 'string' && text.includes('\0'))).toEqual([]);
    expect((await table.open(machine).wake('1')).snapshot.context.value).toEqual(value);
  });

  it.each([() => {}, new URL('https://example.com'), new Uint8Array(1)])(
    'are refused if JSON loses them: %s',
    async (value) => {
      await expect(new Table().open(machine).create('1', value)).rejects.toMatchObject({
        code: 'NOT_SERIALISABLE',
        message: expect.stringContaining('context.value'),
      });
    },
  );

  it.each([
    ['JSON.parse', '{"value":"a"}'],
    ['"value"', { state: 'a' }],
    ['damaged', { value: {}, synod: '{"form' }],
    ['upgrade Synod', { value: {}, synod: '{"format":4,"version":1}' }],
    ['context.url is an instance of URL', { value: {}, context: { url: new URL('https://example.com') } }],
  ])('are not read from an unfit snapshot: %s', async (reason, snapshot) => {
    const stored = new Table().open(machine, { load: () => ({ snapshot, revision: 1 }) });
    await expect(stored.create('1')).rejects.toMatchObject({
      code: 'SNAPSHOT_INVALID',
      message: expect.stringContaining(reason),
    });
  });
});
