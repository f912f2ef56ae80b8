import { expect, it } from 'vitest';
import type { EntityTable } from '../src/contract/store.ts';
import type { EntitiesOptions } from '../src/index.ts';
import {
  countStored,
  listStored,
  migrateStored,
  openKind,
  reportEntity,
  type StoreAccess,
  type StoredKind,
} from '../src/operator/index.ts';
import { claim, HOUR, historyOf, set, start, storedRow } from './history-support.ts';

type Options = Partial<EntitiesOptions<typeof claim>>;

const IBAN = 'DE8937040044053201';
const ignore = () => {};

/** Creates a claim under the options `before`, and replaces its host by one with `after`. */
async function redeploy(before: Options, after: Options) {
  const { t } = await start({ iban: IBAN, total: 12, note: 'x'.repeat(2_000) }, before);
  await t.shutdown('a');
  const claims = await t.open('b', claim, { historyMs: HOUR, ...after });
  await t.start('operator');
  const access: StoreAccess = {
    system: t.nodes.system('operator'),
    store: { open: async () => ({ ...(t.tables.get('claim') as EntityTable), close: async () => {} }) },
    kinds: async () => ['claim'],
    async deployment() {
      const { members, shards } = claims.status().ownership;
      const hosts = members.filter(({ node }) => node === 'b');
      return { hosts, versions: shards.map(({ version }) => version), tokens: shards.map(({ token }) => token) };
    },
  };
  const operate = <T>(work: (kind: StoredKind) => Promise<T>) => t.settle(openKind(access, 'claim', work));
  const options = { by: 'ada', signal: new AbortController().signal, onProgress: ignore, onFailure: ignore };
  const migrate = (app: Options) =>
    operate((kind) =>
      migrateStored(kind, { name: 'claim', machine: claim, uncheckedShape: true, ...app } as EntitiesOptions, options),
    );
  return { t, claims, operate, migrate, show: () => operate((kind) => reportEntity(kind, '1', { last: 9 })) };
}

it('refuses a module that omits a migration or the secret names', async () => {
  const cents = { context: (old: { total: number }) => ({ ...old, total: old.total * 100 }) };
  const app = { version: 4, migrate: { 2: {}, 3: cents }, redact: ['iban'] };
  const { t, migrate, show } = await redeploy({ version: 2 }, app);
  const row = await storedRow(t);
  await expect(migrate({ version: 4, redact: [] })).rejects.toThrow('no migration from version 2');
  await expect(migrate({ ...app, migrate: { 2: {} } })).rejects.toThrow('no migration from version 3');
  await expect(migrate({ ...app, redact: undefined })).rejects.toThrow('no option redact');
  expect(await storedRow(t)).toEqual(row);
  await migrate(app);
  expect((await show()).context).toMatchObject({ total: 1_200, iban: '(secret)' });
});

it('keeps the fields that a migration by the command drops, and gives them to a later one', async () => {
  const wipe = { context: ({ total: _, ...rest }: { total: number }) => rest };
  const app = { version: 2, migrate: { 1: wipe }, redact: [] };
  const { t, migrate, show } = await redeploy({}, app);
  expect(await migrate(app)).toMatchObject({ changed: 1 });
  expect((await show()).context).not.toHaveProperty('total');
  await t.shutdown('b');
  const recover = (old: object, dropped: Record<number, object>) => ({ ...old, ...dropped[1] });
  const claims = await t.open('c', claim, { version: 3, migrate: { 1: wipe, 2: { recover } } });
  expect((await t.settle(claims.get('1').getSnapshot()))?.context).toMatchObject({ total: 12 });
});

it.for(['app', 'app without history', 'command'])('a migration by the %s stores new secret names', async (who) => {
  const app = { redact: ['iban'], historyMs: who === 'app without history' ? 0 : HOUR };
  const { t, claims, migrate, show } = await redeploy({}, app);
  const run = async () =>
    who === 'command' ? (await migrate(app)).changed : (await t.settle(claims.migrateAll())).migrated;
  expect([await run(), await run()]).toEqual([1, 0]);
  const report = await show();
  expect(report.history).toHaveLength(1);
  expect(JSON.stringify(report)).not.toContain(IBAN);
  await t.settle(claims.get('1').send(set({ total: 1 })));
  expect(await historyOf(t, claims.get('1'), { after: 1 })).toMatchObject(
    app.historyMs ? [{ context: { total: 1, iban: '(secret)' } }] : [],
  );
});

it('keeps an error as the host has redacted it', async () => {
  const fail = () => {
    throw new Error(`no bank for ${IBAN}`);
  };
  const app = { historyMs: 0, redact: ['iban'], version: 2, migrate: { 1: { context: fail } } };
  const { t, claims, show } = await redeploy({ historyMs: 0 }, app);
  await t.settle(claims.get('1').getSnapshot());
  expect((await show()).error).toContain('no bank for (secret)');
});

it('reports a stranded entity as parked', async () => {
  const { operate, show } = await redeploy({ version: 2 }, {});
  const stranded = { id: '1', status: 'parked', error: expect.stringContaining('version 2') };
  expect((await operate((kind) => countStored(kind, {}))).statuses).toEqual({ active: 0, done: 0, parked: 1 });
  expect((await operate((kind) => listStored(kind, { status: 'parked' }).next())).value).toMatchObject([stranded]);
  expect(await show()).toMatchObject(stranded);
});
