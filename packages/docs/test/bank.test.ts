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

/**
 * Moves money in both directions. Each two clients compete for an account on `a`, and one of them repeats its
 * requests on other nodes. Every fifth transfer would overdraw an account.
 */
function startClients(bank: Bank) {
  let isStopped = false;
  onTestFinished(() => {
    isStopped = true;
  });
  const clients = Array.from({ length: CLIENTS }, async (_, client) => {
    for (let count = 1; !isStopped; count++) {
      const cents = (count % 5 === 0 ? 1_000_000 : 1 + (count % 7)) * (-1) ** count;
      const order = { from: String(client >> 1), to: String(client), cents };
      await bank.transfer(`${client}-${count}`, order, client % 2 ? ['teller', 'a', 'b'] : ['teller']);
      await setTimeout(20);
    }
  });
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

afterAll(uninstall);

describe.skipIf(lacksPostgres)('a bank on two PostgreSQL servers', { timeout: 240_000 }, () => {
  it('follows the guide: without its coordinator, two-phase commit blocks and three-phase commit aborts', async () => {
    const servers = await startServers();
    await followPage(GUIDE, (await localGuide(servers)).blocks);
    await audit(servers, new Map([['rent', { from: 'ann', to: 'bob', cents: 300, decision: 'commit' }]]));
  });

  it.for(['two-phase', 'three-phase'])(
    'keeps its money with %s commit when nodes and a database crash',
    async (protocol) => {
      const servers = await startServers();
      const bank = await startBank(servers, protocol);
      const names = ['held', ...Array(CLIENTS).keys()];
      for (const side of SIDES)
        await sql(servers[side], 'INSERT INTO accounts SELECT unnest($1::text[]), $2', names, OPENING_CENTS);
      const stopClients = startClients(bank);
      const count = (decision: string) => [...bank.told.values()].filter((each) => each.decision === decision).length;
      const progress = (before = count('commit')) =>
        eventually(() => expect(count('commit')).toBeGreaterThan(before + 10));

      for (const [node, side] of [
        ['a', 'a'],
        ['b', 'b'],
        ['teller', 'a'],
      ] as const) {
        await progress();
        const held = await hold(bank, servers, side, `kill-${node}`);
        await bank.kill(node);
        expect(await preparedAs(servers[side]), `prepared when ${node} died`).toBe(held.gid);
        await held.release();
        await bank.start(node);
        await held.decision;
      }

      await progress();
      const crashed = await hold(bank, servers, 'b', 'crash');
      await servers.b.crash();
      await crashed.release();
      await eventually(async () =>
        expect(await bank.inDoubt('b')).toContainEqual(
          expect.objectContaining({ id: crashed.id, decision: 'commit', error: expect.any(String) }),
        ),
      );
      await servers.b.restart();
      expect(await crashed.decision).toBe('commit');
      await progress();
      await stopClients();
      for (const node of [...SIDES, 'teller'] as const)
        await eventually(async () => expect(await bank.inDoubt(node)).toEqual([]));

      // The teller dies for good after it has counted the votes. Only `b` has heard from it.
      const last = await hold(bank, servers, 'a', 'last');
      await bank.kill('a');
      await last.release();
      const states = protocol === 'two-phase' ? [] : [{ state: expect.stringMatching(/^preCommit/) }];
      await eventually(async () => expect(await bank.inDoubt('b')).toMatchObject(states));
      await bank.kill('teller');
      expect(await preparedAs(servers.a)).toBe(last.gid);
      await bank.start('a');
      expect(await last.decision).toBe('commit');

      expect(count('abort')).toBeGreaterThan(0);
      await audit(servers, bank.told);
      // The remaining nodes answer for repeated keys, and apply none again.
      const repeated = [...bank.told].filter(([key], index) => /^\D/.test(key) || index % 10 === 0);
      await Promise.all(repeated.map(([key, order], index) => bank.transfer(key, order, [index % 2 ? 'a' : 'b'])));
      await audit(servers, bank.told);
    },
  );
});
