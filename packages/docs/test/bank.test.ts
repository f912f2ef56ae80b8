/** @module-tag exhaustive */
// Three processes run the files of the guide "Commit in two databases". SQL alone judges the result.
import { setTimeout } from 'node:timers/promises';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Bank, GUIDE, localGuide, type Servers, SIDES, type Side, sql, startBank } from './support/bank.ts';
import { followPage } from './support/play.ts';
import { uninstall } from './support/project.ts';

const OPENING_CENTS = 1_000;
const CLIENTS = 6;
/** A transfer between the accounts that no other client uses. */
const HELD = { from: 'held', to: 'held', cents: 7 };

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 50 });

/** Starts two servers, each with a prepared transaction of another application. */
async function startServers(): Promise<Servers> {
  const start = async () => {
    const server = await startPostgres({ settings: { max_prepared_transactions: 100 } });
    await sql(server, "BEGIN; CREATE TABLE other (); PREPARE TRANSACTION 'foreign'");
    return server;
  };
  const [a, b] = await Promise.all([start(), start()]);
  return { a, b };
}

async function audit(servers: Servers, told: Bank['told']): Promise<void> {
  const committed = [...told].filter(([, { decision }]) => decision === 'commit').sort(([x], [y]) => (x < y ? -1 : 1));
  const entries = {
    a: committed.map(([key, { from, cents }]) => ({ key, account: from, cents: -cents })),
    b: committed.map(([key, { to, cents }]) => ({ key, account: to, cents })),
  };
  let gain = 0;
  for (const side of SIDES) {
    const query = sql.bind(null, servers[side]);
    await eventually(async () =>
      expect(await query('SELECT gid FROM pg_prepared_xacts')).toEqual([{ gid: 'foreign' }]),
    );
    await query("BEGIN; SET LOCAL lock_timeout = '60s'; LOCK accounts, entries; COMMIT");
    expect(await query('SELECT * FROM entries ORDER BY key'), side).toEqual(entries[side]);
    const booked = 'SELECT coalesce(sum(cents), 0) FROM entries WHERE account = name';
    expect(await query(`SELECT * FROM accounts WHERE cents < 0 OR cents <> $1 + (${booked})`, OPENING_CENTS)).toEqual(
      [],
    );
    gain += (await query('SELECT sum(cents - $1)::int FROM accounts', OPENING_CENTS))[0].sum;
  }
  expect(gain).toBe(0);
}

async function openAccounts(servers: Servers, names: string[]): Promise<void> {
  for (const side of SIDES)
    await sql(servers[side], 'INSERT INTO accounts SELECT unnest($1::text[]), $2', names, OPENING_CENTS);
}

/**
 * Moves money in both directions between new accounts, and resolves after some commits and aborts. Each two clients
 * compete for an account on `a`, and one of them repeats its requests on other nodes. Every fourth transfer would overdraw.
 */
async function startClients(bank: Bank, servers: Servers, group: string) {
  const accounts = Array.from({ length: CLIENTS }, (_, client) => `${group}-${client}`);
  await openAccounts(servers, accounts);
  const decisions = new Set<string>();
  let isStopped = false;
  const clients = accounts.map(async (to, client) => {
    for (let count = 1; !isStopped; count++) {
      const cents = (count % 4 === 0 ? 1_000_000 : 1 + (count % 7)) * (-1) ** (count + client);
      const order = { from: `${group}-${client >> 1}`, to, cents };
      const decision = await bank.transfer(`${to}-${count}`, order, client % 2 ? ['teller', 'a', 'b'] : ['teller']);
      if (!decision) return;
      decisions.add(decision);
      await setTimeout(20);
    }
  });
  await eventually(() => expect(decisions).toEqual(new Set(['commit', 'abort'])));
  return () => {
    isStopped = true;
    return Promise.all(clients);
  };
}

/** The name of the prepared transaction that has changed the account `held`. */
const preparedAs = async (server: Servers[Side]): Promise<string | undefined> =>
  (await sql(server, "SELECT gid FROM accounts JOIN pg_prepared_xacts ON transaction = xmax WHERE name = 'held'"))[0]
    ?.gid;

/** Starts a transfer, and holds it where the teller has the vote of `side`, while the other side waits for a lock. */
async function hold(bank: Bank, servers: Servers, side: Side, key: string) {
  const other = side === 'a' ? 'b' : 'a';
  await sql(servers[side], "SELECT FROM accounts WHERE name = 'held' FOR UPDATE");
  const gate = new pg.Client(servers[other].url);
  await gate.connect();
  const release = () => gate.end();
  onTestFinished(release);
  await gate.query("BEGIN; SELECT FROM accounts WHERE name = 'held' FOR UPDATE");
  // A transfer may time out before it gets there: on a busy machine, or while the nodes reconnect.
  for (let attempt = 0; attempt < 10; attempt++) {
    const decision = bank.transfer(`${key}-${attempt}`, HELD, ['teller', other]);
    while (!bank.told.has(`${key}-${attempt}`)) {
      const gid = await preparedAs(servers[side]);
      const open = (await bank.inDoubt('teller')).find(({ id }) => gid?.split(':').includes(id));
      const waiters = await gate.query(
        'SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))',
      );
      if (waiters.rowCount && open?.waitingFor.join() === other && !open.decision)
        return { id: open.id, gid, decision, release };
      await setTimeout(20);
    }
  }
  throw new Error(`No transfer was prepared on ${side}.`);
}

async function killNode(bank: Bank, servers: Servers, node: Side | 'teller'): Promise<void> {
  const side = node === 'teller' ? 'a' : node;
  const held = await hold(bank, servers, side, `held-${node}`);
  await bank.kill(node);
  expect(await preparedAs(servers[side]), `prepared when ${node} died`).toBe(held.gid);
  await held.release();
  await bank.start(node);
  await held.decision;
}

/** The server of `b` is down when the decision arrives, so it must recover the prepared transaction from its log. */
async function crashDatabase(bank: Bank, servers: Servers): Promise<void> {
  const held = await hold(bank, servers, 'b', 'held-database');
  await servers.b.crash();
  await held.release();
  const failing = expect.objectContaining({ id: held.id, decision: 'commit', error: expect.any(String) });
  await eventually(async () => expect(await bank.inDoubt('b')).toContainEqual(failing));
  await servers.b.restart();
  expect(await held.decision).toBe('commit');
}

/** The teller dies for good after it has counted the votes. Only `b` has heard of the result. */
async function loseTeller(bank: Bank, servers: Servers, protocol: string): Promise<void> {
  const held = await hold(bank, servers, 'a', 'held-last');
  await bank.kill('a');
  await held.release();
  const parts = protocol === 'two-phase' ? [] : [{ state: expect.stringMatching(/^preCommit/) }];
  await eventually(async () => expect(await bank.inDoubt('b')).toMatchObject(parts));
  await bank.kill('teller');
  expect(await preparedAs(servers.a)).toBe(held.gid);
  await bank.start('a');
  expect(await held.decision).toBe('commit');
}

afterAll(uninstall);

describe.skipIf(lacksPostgres)('a bank on two PostgreSQL servers', { timeout: 240_000 }, () => {
  it('follows the guide: without its coordinator, two-phase commit blocks and three-phase commit aborts', async () => {
    const servers = await startServers();
    await followPage(GUIDE, (await localGuide(servers)).blocks);
    await audit(servers, new Map([['rent', { from: 'ann', to: 'bob', cents: 300, decision: 'commit' }]]));
  });

  it.for(['two-phase', 'three-phase'])('keeps its money through crashes, with %s commit', async (protocol) => {
    const servers = await startServers();
    const bank = await startBank(servers, protocol);
    await openAccounts(servers, ['held']);
    // Each fault gets new clients, because the earlier ones may be waiting for a timeout.
    const stopping = [];
    for (const victim of ['teller', 'a', 'b', 'database'] as const) {
      const stop = await startClients(bank, servers, victim);
      await (victim === 'database' ? crashDatabase(bank, servers) : killNode(bank, servers, victim));
      stopping.push(stop());
    }
    await Promise.all(stopping);
    for (const node of [...SIDES, 'teller'] as const)
      await eventually(async () => expect(await bank.inDoubt(node), node).toEqual([]));
    await audit(servers, bank.told);

    await loseTeller(bank, servers, protocol);
    // The remaining nodes know every key, and apply none again.
    await Promise.all([...bank.told].map(([key, order], index) => bank.transfer(key, order, [index % 2 ? 'a' : 'b'])));
    await audit(servers, bank.told);
  });
});
