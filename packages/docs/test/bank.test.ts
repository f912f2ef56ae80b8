/** @module-tag exhaustive */

// Real processes run the files of the guide "Commit in two databases". SQL alone judges the result.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Bank, GUIDE, localGuide, openBank, type Servers, SIDES, type Side, sql } from './support/bank.ts';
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
 * compete for an account on `a`, and one of them repeats its requests on other nodes. Every fourth transfer would
 * overdraw.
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

/** Starts a transfer, and holds it where the teller has the vote of `a`, while `b` waits for a lock. */
async function hold(bank: Bank, servers: Servers, key: string) {
  await sql(servers.a, "SELECT FROM accounts WHERE name = 'held' FOR UPDATE");
  const gate = new pg.Client(servers.b.url);
  await gate.connect();
  const release = () => gate.end();
  onTestFinished(release);
  await gate.query("BEGIN; SELECT FROM accounts WHERE name = 'held' FOR UPDATE");
  // A transfer may time out before it gets there: on a busy machine, or while the nodes reconnect.
  for (let attempt = 0; attempt < 10; attempt++) {
    const decision = bank.transfer(`${key}-${attempt}`, HELD, ['teller', 'b']);
    while (!bank.told.has(`${key}-${attempt}`)) {
      const gid = await preparedAs(servers.a);
      const open = (await bank.inDoubt('teller')).find(({ id }) => gid?.split(':').includes(id));
      const waiters = await gate.query(
        'SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))',
      );
      if (waiters.rowCount && open?.waitingFor.join() === 'b' && !open.decision)
        return { id: open.id, gid, decision, release };
      await setTimeout(20);
    }
  }
  throw new Error('No transfer was prepared on a.');
}

const reaches = (bank: Bank, node: string, id: string, state: RegExp) =>
  eventually(async () => expect((await bank.inDoubt(node)).find((each) => each.id === id)?.state).toMatch(state));

/** Pauses the teller, and lets `b` prepare. */
async function prepareBoth(bank: Bank, held: Awaited<ReturnType<typeof hold>>): Promise<void> {
  bank.signal('teller', 'SIGSTOP');
  await held.release();
  await reaches(bank, 'b', held.id, /^(prepared|wait)/);
}

async function killNode(bank: Bank, servers: Servers, node: Side | 'teller'): Promise<void> {
  const held = await hold(bank, servers, `held-${node}`);
  if (node === 'b') await prepareBoth(bank, held);
  await bank.kill(node);
  expect(await preparedAs(node === 'b' ? servers.b : servers.a), `prepared when ${node} died`).toContain(held.id);
  if (node === 'b') bank.signal('teller', 'SIGCONT');
  else await held.release();
  await bank.start(node);
  await held.decision;
}

/** The server of `a` is down when the decision arrives, so it must recover the prepared transaction from its log. */
async function crashDatabase(bank: Bank, servers: Servers): Promise<void> {
  const held = await hold(bank, servers, 'held-database');
  await servers.a.crash();
  await held.release();
  const failing = expect.objectContaining({ id: held.id, decision: 'commit', error: expect.any(String) });
  await eventually(async () => expect(await bank.inDoubt('a')).toContainEqual(failing));
  await servers.a.restart();
  expect(await held.decision).toBe('commit');
}

/** Without the teller, two-phase commit blocks until an operator decides on one node. */
async function resolveBlocked(bank: Bank, servers: Servers): Promise<void> {
  const held = await hold(bank, servers, 'held-blocked');
  await bank.kill('teller');
  await held.release();
  const blocked = [{ id: held.id, blocked: true, waitingFor: ['teller'] }];
  await eventually(async () => expect(await bank.inDoubt('a')).toMatchObject(blocked));
  expect(await preparedAs(servers.a)).toBe(held.gid);
  expect((await bank.fetch('a', `/in-doubt/${held.id}/abort`, { method: 'PUT' })).status).toBe(204);
  expect(await held.decision).toBe('abort');
  await audit(servers, bank.told);
  await rm(join(bank.folder, 'data/teller'), { recursive: true });
  await bank.start('teller');
}

/** The teller dies for good after it has counted the votes. Only `b` has heard of the result. */
async function loseTeller(bank: Bank, servers: Servers, protocol: string): Promise<void> {
  const earlier = await bank.request('earlier', HELD, 'teller');
  /** `status` waits for the node's disk. Messages that waited too leave within two further turns of its event loop. */
  const flush = async (node: string) => {
    await bank.fetch(node, `/status/${earlier?.id}`);
    for (let turn = 0; turn < 3; turn++) await bank.inDoubt(node);
  };
  const held = await hold(bank, servers, 'held-last');
  await bank.kill('a');
  if (protocol === 'two-phase') {
    await held.release();
    await eventually(async () => expect(await bank.inDoubt('b')).toEqual([]));
    await bank.kill('teller');
  } else {
    // The teller and `b` take turns, because together they are a quorum, and would commit.
    await prepareBoth(bank, held);
    await flush('b');
    bank.signal('b', 'SIGSTOP');
    bank.signal('teller', 'SIGCONT');
    await reaches(bank, 'teller', held.id, /^preCommit/);
    await flush('teller');
    // A kill resets the connection, which may discard a message that `b` has not read.
    bank.signal('teller', 'SIGSTOP');
    bank.signal('b', 'SIGCONT');
    await reaches(bank, 'b', held.id, /^preCommit/);
    await bank.kill('teller');
  }
  expect(await preparedAs(servers.a)).toBe(held.gid);
  await bank.start('a');
  expect(await held.decision).toBe('commit');
}

/**
 * Moves money in both directions between the hot accounts. A client repeats its key on the next instance after a second
 * without an answer. The earlier request stays open, so the late answers of a paused instance are checked too.
 */
function startHotClients(bank: Bank, instances: readonly string[]) {
  const requests: Promise<unknown>[] = [];
  let isStopped = false;
  onTestFinished(() => {
    isStopped = true;
  });
  const clients = Array.from({ length: CLIENTS }, async (_, client) => {
    for (let count = 1; !isStopped; count++) {
      const key = `${client}-${count}`;
      const cents = (count % 5 === 0 ? 1_000_000 : 1 + (count % 7)) * (-1) ** (count + client);
      const order = { from: `hot-${client % 2}`, to: `hot-${(count >> 1) % 2}`, cents };
      for (let turn = client + count; !bank.told.has(key); turn++) {
        const instance = instances[turn % instances.length] as string;
        if (isStopped) return bank.transfer(key, order, [instance]);
        requests.push(bank.request(key, order, instance));
        await Promise.race([requests.at(-1), setTimeout(1_000)]);
      }
      await setTimeout(20);
    }
    return undefined;
  });
  return async () => {
    isStopped = true;
    await Promise.all([...clients, ...requests]);
  };
}

type Pools = Record<Side, pg.Pool>;

const recordOf = async ({ a }: Pools, id: string) =>
  (await a.query('SELECT decision, finished FROM synod_transactions.decisions WHERE id = $1', [id])).rows[0];

async function preparedIds(pool: pg.Pool, prefix: string): Promise<string[]> {
  const { rows } = await pool.query("SELECT split_part(gid, ':', 3) AS id FROM pg_prepared_xacts");
  return rows.map(({ id }) => id).filter((id) => id.startsWith(prefix));
}

/**
 * Pauses an instance while it holds a prepared transfer that must end with `outcome`, and returns the transfer's id.
 */
async function pauseInTransfer(bank: Bank, pools: Pools, instance: string, outcome: string): Promise<string> {
  // The ids of one instance differ only in their last number.
  const sample = await bank.request(`sample-${instance}-${outcome}`, HELD, instance);
  const prefix = sample?.id.replace(/\d+$/, '') ?? expect.fail(`${instance} did not answer`);
  for (;;) {
    bank.signal(instance, 'SIGSTOP');
    const onA = await preparedIds(pools.a, prefix);
    const onB = await preparedIds(pools.b, prefix);
    for (const id of onA) {
      const { decision } = await recordOf(pools, id);
      if (outcome === 'commit' ? decision === 'commit' : decision === null && !onB.includes(id)) return id;
    }
    bank.signal(instance, 'SIGCONT');
    await setTimeout(5);
  }
}

afterAll(uninstall);

describe.skipIf(lacksPostgres)('a bank on two PostgreSQL servers', { timeout: 240_000 }, () => {
  it('follows the guide: after a kill, another instance aborts, and so does three-phase commit', async () => {
    const servers = await startServers();
    await followPage(GUIDE, await localGuide(servers));
    await audit(servers, new Map([['rent', { from: 'ann', to: 'bob', cents: 300, decision: 'commit' }]]));
  });

  it('keeps its money while instances without disks are paused, killed and replaced', {
    tags: 'exhaustive',
  }, async () => {
    const servers = await startServers();
    const pools = { a: postgresPool(servers.a.url), b: postgresPool(servers.b.url) };
    const bank = await openBank(servers);
    const files = async () => (await readdir(bank.folder)).filter((name) => !name.endsWith('.pid'));
    const sources = await files();
    const instances = ['first', 'second', 'third'];
    await Promise.all(instances.map(bank.start));
    await openAccounts(servers, ['held', 'hot-0', 'hot-1']);
    const stop = startHotClients(bank, instances);
    const commits = () => [...bank.told.values()].filter(({ decision }) => decision === 'commit').length;
    for (const decision of ['abort', 'commit']) {
      for (const fault of ['pause', 'kill']) {
        const victim = instances[fault === 'kill' ? 0 : 1] as string;
        const id = await pauseInTransfer(bank, pools, victim, decision);
        if (fault === 'kill') {
          instances.shift();
          await bank.kill(victim);
          await bank.start(`after-${victim}`);
          instances.push(`after-${victim}`);
        }
        // The victim does not run, so only a takeover can finish its transfer and free the accounts.
        await eventually(async () => expect(await recordOf(pools, id), fault).toEqual({ decision, finished: true }));
        const before = commits();
        await eventually(() => expect(commits(), `commits after the ${fault}`).toBeGreaterThan(before + CLIENTS));
        if (fault === 'pause') bank.signal(victim, 'SIGCONT');
      }
    }
    await stop();
    expect(bank.output()).toContain('TRANSACTION_TAKEN_OVER');
    await audit(servers, bank.told);

    // The newest instance knows every key, and applies none again.
    await Promise.all([...bank.told].map(([key, order]) => bank.transfer(key, order, instances.slice(-1))));
    for (const instance of instances)
      await eventually(async () => expect(await bank.inDoubt(instance), instance).toEqual([]));
    await audit(servers, bank.told);
    expect(await files()).toEqual(sources);
  });

  it.for(['two-phase', 'three-phase'])(
    'keeps its money through crashes, with %s commit',
    { tags: 'exhaustive' },
    async (protocol) => {
      const servers = await startServers();
      const bank = await openBank(servers, protocol);
      await Promise.all([...SIDES, 'teller'].map(bank.start));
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

      if (protocol === 'two-phase') await resolveBlocked(bank, servers);
      await loseTeller(bank, servers, protocol);
      // The remaining nodes know every key, and apply none again.
      await Promise.all(
        [...bank.told].map(([key, order], index) => bank.transfer(key, order, [index % 2 ? 'a' : 'b'])),
      );
      await audit(servers, bank.told);
    },
  );
});
