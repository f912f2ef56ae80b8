/** @module-tag slow */

import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fingerprintOf } from '../src/commands/fingerprint.ts';
import type { StateMachine } from '../src/index.ts';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

type Journal = StateMachine<unknown[], unknown, unknown>;

const NAMES = ['a', 'b', 'c'] as const;
const INVALID = 'REPLICATED_COMMAND_INVALID';
const OUTDATED = 'REPLICATED_CODE_OUTDATED';

/** It takes any command, so only the schema can refuse one. */
const journal: Journal = { initial: [], apply: (all, one) => [[...all, one], one] };

async function start(code: Partial<Journal>) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine: { ...journal, ...code } });
  const outcome = (request: Promise<unknown>) => cluster.settle(request.catch(({ code }) => code));
  const execute = (name: Name, one: unknown) => outcome(cluster.node(name).execute(one));
  const read = (name: Name) => outcome(cluster.node(name).read((all) => all));
  async function deploy(next: Partial<Journal>, ...names: readonly Name[]) {
    for (const name of names) await cluster.kill(name);
    for (const name of names) await cluster.start(name, { stateMachine: { ...journal, ...next } });
    await cluster.clock.advance(2_000);
  }
  return { cluster, execute, read, deploy };
}

const cents = v.pipe(
  v.string(),
  v.transform((euros) => 100 * Number(euros)),
);

describe('the schema of commands', () => {
  it('runs once for a command, whichever node is called, and not after a restart', async () => {
    let runs = 0;
    const command = v.pipe(
      v.unknown(),
      v.transform((euros) => ({ cents: 100 * Number(euros), id: ++runs })),
    );
    const { cluster, execute, read, deploy } = await start({ command });
    for (const name of NAMES) await execute(name, 1);
    const node = cluster.node(cluster.follower);
    const clientId = await cluster.settle(node.openSession());
    await cluster.settle(node.execute(1, { session: { clientId, sequenceNum: 0, answeredBelow: 0 } }));
    await deploy({ command }, ...NAMES);
    for (const name of NAMES) expect(await read(name)).toEqual([1, 2, 3, 4].map((id) => ({ cents: 100, id })));
    expect(runs).toBe(4);
  });

  it('runs on the leader for a node that has none', async () => {
    const { cluster, execute, deploy } = await start({ command: cents });
    const name = cluster.follower;
    await deploy({}, name);
    expect([await execute(name, '1'), await execute(name, 1)]).toEqual([100, INVALID]);
  });

  it('keeps what it removes out of the log', async () => {
    const { cluster, execute } = await start({ command: v.object({ user: v.string() }) });
    await execute(cluster.follower, { user: 'ann', pin: 'swordfish' });
    const stored = await cluster.system(cluster.leader as Name).storage.recover('replicated');
    expect(JSON.stringify(Array.from(stored?.log as Iterable<unknown>))).toMatch(/^(?!.*swordfish).*"ann"/);
  });

  it.each([
    ['throws', () => expect.unreachable(), INVALID],
    ['returns a Date', () => new Date(0), 'NOT_SERIALISABLE'],
    ['returns too much', () => 'x'.repeat(2_000_000), 'REPLICATED_COMMAND_TOO_LARGE'],
  ])('fails the command if it %s', async (_, transform: () => unknown, code) => {
    const { execute, read } = await start({ command: v.pipe(v.unknown(), v.transform(transform)) });
    for (const name of NAMES) expect([await execute(name, 1), await read(name)]).toEqual([code, []]);
  });

  it.each([
    ['Date', (input: unknown) => new Date(Number(input))],
    ['bigint', (input: unknown) => BigInt(Number(input))],
  ])('may give a read a %s, also on a node that lags', async (_, transform: (input: unknown) => unknown) => {
    const command = v.pipe(v.unknown(), v.transform(transform));
    const { cluster, execute } = await start({ command, isRead: () => true, apply: (all, one) => [all, Number(one)] });
    for (const delayMs of [0, 120]) {
      cluster.delayMs = delayMs;
      for (const name of NAMES) expect(await execute(name, '7')).toBe(7);
    }
  });

  it('may become stricter, also for a node with an empty disk', async () => {
    const { cluster, execute, read, deploy } = await start({ command: v.number() });
    await execute('a', 500);
    const strict = { command: v.picklist([100]) };
    await deploy(strict, ...NAMES);
    await cluster.wipe('c');
    await cluster.start('c', { join: true, stateMachine: { ...journal, ...strict } });
    for (const name of NAMES) expect([await read(name), await execute(name, 500)]).toEqual([[500], INVALID]);
  });
});

const ofValibot = (type: string) => v.object({ type: v.literal(type), amount: cents });
const ofZod = (type: string) =>
  z.object({
    type: z.literal(type),
    amount: z.string().transform((euros) => 100 * Number(euros)),
    id: z.number().default(Math.random),
  });

describe.each([
  ['valibot', (...types: string[]) => v.variant('type', types.map(ofValibot))],
  ['zod', (...types: string[]) => z.discriminatedUnion('type', types.map(ofZod) as never)],
])('a schema of %s that refuses its own output', (_, schemaOf) => {
  it('has the same fingerprint before and after its use', () => {
    const used = schemaOf('pay');
    used['~standard'].validate({ type: 'pay', amount: '1' });
    expect(fingerprintOf(used, null)).toBe(fingerprintOf(schemaOf('pay'), null));
  });

  it('lets old code apply known commands of new code, and stops it before an unknown one', async () => {
    const old = { command: schemaOf('pay') };
    const next = { command: schemaOf('pay', 'refund') };
    const { cluster, execute, read, deploy } = await start(old);
    const first = cluster.follower;
    await deploy(next, first);
    expect(await execute(first, { type: 'pay', amount: '1' })).toMatchObject({ amount: 100 });
    expect(await execute(first, { type: 'refund', amount: '1' })).toBe(INVALID);
    await deploy(next, ...NAMES);
    const leader = cluster.leader as Name;
    const rolledBack = cluster.follower;
    await deploy(old, rolledBack);
    expect(await read(rolledBack)).toHaveLength(1);
    await execute(leader, { type: 'refund', amount: '1' });
    expect(await read(rolledBack)).toBe(OUTDATED);
    await deploy(next, rolledBack);
    expect(await read(rolledBack)).toMatchObject([{ amount: 100 }, { amount: 100 }]);
  });
});

it.each([
  [
    'valibot',
    (isDue: () => boolean, more: boolean) =>
      v.strictObject({ at: v.pipe(v.number(), v.check(isDue)), ...(more && { note: v.optional(v.string(), '') }) }),
  ],
  [
    'zod',
    (isDue: () => boolean, more: boolean) =>
      z.strictObject({ at: z.number().refine(isDue), ...(more && { note: z.string().default('') }) }),
  ],
])('neither a new default nor a rule about the time stops a rollback with %s', async (_, schemaOf) => {
  let isFuture = true;
  const [old, next] = [false, true].map((more) => ({ command: schemaOf(() => isFuture, more) }));
  const { cluster, execute, read, deploy } = await start({ ...old });
  await deploy({ ...next }, ...NAMES);
  await execute(cluster.follower, { at: 1 });
  isFuture = false;
  await deploy({ ...old }, ...NAMES);
  for (const name of NAMES) expect(await read(name)).toEqual([{ at: 1, note: '' }]);
});

describe.each([
  ['a range of zod', z.number().positive()],
  ['a range of valibot', v.pipe(v.number(), v.minValue(1))],
  ['a refinement', z.number().refine((amount) => amount > 0)],
])('a replica that refuses a refund only by %s', (_, amount) => {
  const isRead = (one: unknown) => one === 1;
  const booking = (book: (one: number) => unknown): Partial<Journal> => ({
    isRead,
    apply: (all, one) => (isRead(one) ? [all, all] : [[...all, book(one as number)], null]),
  });
  const sales = booking((one) => ({ sold: one }));
  const refunds = booking((one) => (one < 0 ? { refunded: -one } : { sold: one }));

  async function refundBeside(next: Partial<Journal>) {
    const started = await start({ ...sales, command: amount });
    await started.deploy({ ...next, command: z.number().int() }, 'b');
    await started.deploy({ ...next, command: z.number().int() }, 'c');
    await started.execute('c', 500);
    await started.execute('c', -200);
    return started;
  }

  it('gives no wrong totals, and answers again with the newer code', async () => {
    const { cluster, execute, read, deploy } = await refundBeside(refunds);
    const booked = [{ sold: 500 }, { refunded: 200 }];
    expect(cluster.leader).toBe('a');
    expect([await read('a'), await execute('a', 1), await read('b')]).toEqual([OUTDATED, OUTDATED, 'REPLICAS_DIFFER']);
    await deploy({ ...refunds, command: z.number().int() }, 'a');
    for (const name of NAMES) expect(await read(name)).toEqual(booked);
  });

  it('goes on if the newer code only has a wider schema', async () => {
    const { read } = await refundBeside(sales);
    expect(await read('a')).toEqual([{ sold: 500 }, { sold: -200 }]);
  });
});

it('a union that refuses its own output can gain a command, and lose it in a rollback', async () => {
  const unionOf = (...types: string[]) => ({ command: v.union(types.map(ofValibot)) });
  const { cluster, execute, read, deploy } = await start(unionOf('pay', 'tip'));
  const name = cluster.follower;
  for (const names of [[name], NAMES]) {
    await deploy(unionOf('pay', 'tip', 'refund'), ...names);
    await execute(name, { type: 'pay', amount: '1' });
  }
  await deploy(unionOf('pay', 'tip'), ...NAMES);
  expect(await read(name)).toMatchObject([{ amount: 100 }, { amount: 100 }]);
});

it('a transformation that throws for its own output stops no rollback', async () => {
  const host = z.string().transform((url) => new URL(url).host);
  const { execute, read, deploy } = await start({ command: z.object({ host }) });
  await deploy({ command: z.object({ host, note: z.string().optional() }) }, ...NAMES);
  await execute('a', { host: 'http://localhost/' });
  await deploy({ command: z.object({ host }) }, ...NAMES);
  expect(await read('a')).toEqual([{ host: 'localhost' }]);
});

const currencyOf = (...codes: string[]) => z.string().toLowerCase().pipe(z.enum(codes));

it.each([
  ['a new value that it has converted', { currency: currencyOf('eur', 'usd') }, { currency: 'USD' }],
  ['a new default', { currency: z.string().default('usd') }, {}],
  ['no longer a needed field', {}, { currency: 'eur' }],
])('an old leader refuses the output of a new schema that has %s', async (_, fields, command) => {
  const { cluster, execute, deploy } = await start({ command: z.object({ currency: currencyOf('eur') }) });
  const name = cluster.follower;
  await deploy({ command: z.object(fields) }, name);
  expect(await execute(name, command)).toBe(INVALID);
});

it.each([
  ['apply', undefined],
  ['command', () => true],
  ['isRead', true],
  ['snapshots', true],
  ['isImmutable', 'false'],
])('a state machine whose %s has the wrong kind is refused', async (field, value) => {
  await expect(start({ [field]: value })).rejects.toThrow(`Invalid ${field} of a state machine`);
});
