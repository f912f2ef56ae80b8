/** @module-tag slow */

import { deadline, dueAt } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import { createSystem, type LogEntry, systemClock } from '@synod/runtime';
import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import type pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import { partsOfEntities } from '../src/client/parts.ts';
import { entities } from '../src/index.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';
import type { BatchedInbox } from '../src/table/batched-inbox.ts';

const SLOWLY = { timeout: 30_000 };
const IDS = [...Array(10).keys()].map(String);

let server: PostgresServer;
let admin: pg.Pool;

async function start(machine: AnyStateMachine, clock = systemClock) {
  const logs: LogEntry[] = [];
  const system = await createSystem({ node: 'a', clock, log: (entry) => logs.push(entry) });
  onTestFinished(() => system.shutdown());
  const store = postgresStore(postgresPool(server.url));
  const subs = await entities({ system, name: 'sub', machine, store, shards: 4, handOverMs: 0 });
  const seenBy = async (id: string) => (await subs.get(id).getSnapshot())?.context.seen;
  return { system, subs, logs, seenBy };
}

/** Adds a message whose statement ran at the time `at`. */
const send = (id: string, type: string, at: number, version = 1) =>
  admin.query(`SELECT synod.entity_send('sub', '${id}', '{"type": "${type}"}', version => ${version});
    UPDATE synod.entity_inbox SET sent_at = to_timestamp(${at / 1000}) WHERE xid = pg_current_xact_id()`);

const delivered = () =>
  expect.poll(async () => (await admin.query('SELECT FROM synod.entity_inbox')).rowCount, SLOWLY).toBe(0);
const passed = (time: number) => expect.poll(() => Date.now(), SLOWLY).toBeGreaterThan(time);
const see = (what?: string) => assign({ seen: ({ context, event }) => [...context.seen, what ?? event.type] });

/** Leaves entities whose timers `first` and `second` are overdue. They were due at `due` and 100 ms later. */
async function overdue(ids: readonly string[], invoke?: object) {
  let due = 0;
  const waiting = {
    after: { first: { actions: see('first'), ...(invoke && { target: 'late' }) }, second: { actions: see('second') } },
    on: { '*': { actions: see() }, CANCEL: { target: 'cancelled', actions: see() } },
    ...(invoke && { invoke }),
  };
  const machine = createMachine(
    { context: { seen: [] }, initial: 'waiting', states: { waiting, cancelled: {}, late: {} } } as never,
    { delays: { first: deadline(() => due), second: deadline(() => due + 100) } },
  );
  const { subs, system } = await start(machine);
  due = Date.now() + 2_000;
  await Promise.all(ids.map((id) => subs.get(id).create()));
  await system.shutdown();
  await passed(due + 200);
  return { machine, due };
}

describe.skipIf(lacksPostgres)('an overdue timer', { timeout: 90_000 }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings: { fsync: 'off' } });
  });
  afterAll(() => server.close());
  beforeEach(async () => {
    admin = postgresPool(server.url).on('error', () => {});
    await admin.query('DROP SCHEMA IF EXISTS synod CASCADE');
  });

  it('follows the messages from before its time, and precedes later ones and direct calls', async () => {
    const { machine, due } = await overdue([...IDS, 'cancelled', 'direct']);
    // These fill more than a page of the inbox.
    const early = [...Array(40).keys()].map((at) => `EARLY${at}`);
    for (const id of IDS) {
      for (const type of early) await send(id, type, due - 1);
      await send(id, 'BETWEEN', due + 50);
      await send(id, 'CANCEL', due + 150);
    }
    await send('cancelled', 'CANCEL', due - 1);
    await send('direct', 'EARLY', due - 1);
    const { subs, seenBy, logs } = await start(machine);
    const { context } = await subs.get('direct').send({ type: 'CANCEL' });
    await delivered();
    expect(context.seen).toEqual(['EARLY', 'first', 'second', 'CANCEL']);
    expect(await seenBy('cancelled')).toEqual(['CANCEL']);
    for (const id of IDS) expect(await seenBy(id)).toEqual([...early, 'first', 'BETWEEN', 'second', 'CANCEL']);
    expect(logs).toEqual([]);
  });

  it('still keeps the promise of its state from starting again', async () => {
    const call = vi.fn(() => new Promise(() => {}));
    const { machine, due } = await overdue(['1'], { src: fromPromise(call) });
    await send('1', 'EARLY', due - 1);
    const { seenBy } = await start(machine);
    await delivered();
    expect([await seenBy('1'), call.mock.calls.length]).toEqual([['EARLY', 'first'], 1]);
  });

  it('does not wait for a message that cannot be delivered', async () => {
    const { machine, due } = await overdue(['later', 'unreadable']);
    await send('later', 'CANCEL', due - 2, 2);
    await send('later', 'NEXT', due - 1);
    await send('unreadable', 'CANCEL', due - 2);
    await admin.query(`UPDATE synod.entity_inbox SET data = '\\x81' WHERE id = 'unreadable'`);
    await send('unreadable', 'NEXT', due - 1);
    const { seenBy, logs } = await start(machine);
    expect(await seenBy('later')).toEqual(['first', 'second']);
    expect(await seenBy('unreadable')).toEqual(['NEXT', 'first', 'second']);
    expect(logs.filter(({ code }) => code === 'ENTITY_MESSAGE_OVERTAKEN')).toHaveLength(1);
  });

  it('follows a kept result and then the messages, if a resumed entity catches up', async () => {
    const charges: number[] = [];
    const machineOf = (hasBug: boolean) =>
      createMachine(
        {
          context: { seen: [] },
          initial: 'waiting',
          on: { CANCEL: { target: '.cancelled', actions: see() } },
          states: {
            waiting: { after: { due: 'charging' } },
            charging: {
              invoke: {
                src: 'charge',
                input: ({ event }: never) => dueAt(event),
                onDone: { target: 'waiting', actions: hasBug ? assign(() => JSON.parse('{')) : see('paid') },
              },
            },
            cancelled: {},
          },
        } as never,
        {
          delays: { due: cron('* * * * * *', { timeZone: 'UTC', catchUp: true }) },
          actors: { charge: fromPromise(async ({ input }) => charges.push(input as number)) },
        },
      );
    const first = await start(machineOf(true));
    await first.subs.get('1').create();
    const parked = `SELECT FROM synod.entities_view WHERE status = 'parked'`;
    await expect.poll(async () => (await admin.query(parked)).rowCount, { timeout: 70_000 }).toBe(1);
    await first.system.shutdown();
    await passed((charges[0] as number) + 2_000);
    await send('1', 'CANCEL', (charges[0] as number) + 500);
    const { subs, seenBy } = await start(machineOf(false));
    await subs.get('1').resume();
    await delivered();
    expect([await seenBy('1'), charges.length]).toEqual([['paid', 'CANCEL'], 1]);
  });

  it('of a burst shares its look into the inbox with others', async () => {
    const due = Date.now() + 3_600_000;
    let offsetMs = 0;
    let fired = 0;
    const machine = createMachine(
      { after: { due: { actions: () => void fired++ } } },
      { delays: { due: deadline(() => due) } },
    );
    const first = await start(machine);
    await Promise.all(Array.from({ length: 1_000 }, (_, id) => first.subs.get(`${id}`).create()));
    await first.system.shutdown();
    const { subs } = await start(machine, { ...systemClock, wall: () => Date.now() + offsetMs });
    const inbox = partsOfEntities.get(subs)?.owner.inbox as BatchedInbox;
    const looks = vi.spyOn(inbox, 'load');
    const queries = vi.spyOn(inbox.store, 'load');
    offsetMs = due - 500 - Date.now();
    await expect.poll(() => fired, SLOWLY).toBe(1_000);
    expect(looks.mock.calls.length).toBeGreaterThan(500);
    expect(queries.mock.calls.length).toBeLessThan(looks.mock.calls.length / 5);
  });

  it('costs one look into an empty inbox, and a timer that is on time costs none', async () => {
    const { machine } = await overdue(['1']);
    const { subs, seenBy } = await start(machine);
    const load = vi.spyOn(partsOfEntities.get(subs)?.owner.inbox as BatchedInbox, 'load');
    expect(await seenBy('1')).toEqual(['first', 'second']);
    expect(load.mock.calls.length).toBeLessThanOrEqual(1);
    await subs.close();
    const timely = await start(
      createMachine({ context: { seen: [] }, after: { 300: { actions: see('due') } } } as never),
    );
    await timely.subs.get('2').create();
    const later = vi.spyOn(partsOfEntities.get(timely.subs)?.owner.inbox as BatchedInbox, 'load');
    await expect.poll(() => timely.seenBy('2'), SLOWLY).toEqual(['due']);
    expect(later).not.toHaveBeenCalled();
  });
});
