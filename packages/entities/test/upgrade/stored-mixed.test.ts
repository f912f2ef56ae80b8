/** @module-tag exhaustive */
/** @module-tag upgrade */

// Releases up to 0.8.0 ran beside each other. An earlier one then kept the fields of a later one, and did not update
// them. Each fixture here has rows that were left so, and lies in the folder of the earlier release.

import type { Migration } from '@synod/runtime';
import { type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import type { EntitiesOptions } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import { requestOf } from '../web/served-claims.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { CustomStore } from './custom-store.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const HOUR = 3_600_000;
const DAY = 86_400_000;

const release = (version: OldRelease['version']) => releasesFrom(version)[0] as OldRelease;
const loadLater = () => loadOldBuild(release('0.8.0'));

/** Returns a function that opens a kind on one host of a build. */
const hostOf =
  (name: string, machineOf: (build: Build) => AnyStateMachine) =>
  async (restart: Restart, build: Build, options: Partial<EntitiesOptions> = {}, aheadMs = 0) => {
    const [{ open, system }] = await restart(build, aheadMs);
    return { kind: await open(name, machineOf(build), options), stop: () => system.shutdown() };
  };

it('a history and the times go on after steps of 0.3.0', async () => {
  const options = { historyMs: 9 * DAY };
  const start = hostOf('lamp', ({ xstate }) =>
    xstate.createMachine({ initial: 'off', states: { off: { on: { FLIP: 'on' } }, on: { on: { FLIP: 'off' } } } }),
  );
  const { restart } = await storedDeployment(release('0.3.0'), 'local', 'mixed-history', async (restart, old) => {
    const first = await start(restart, await loadLater(), options);
    for (const id of ['flipped', 'deleted', 'untouched']) await first.kind.get(id).create();
    await first.stop();
    const second = await start(restart, old);
    await second.kind.get('flipped').send({ type: 'FLIP' }, { key: 'old' });
    await second.kind.get('deleted').delete();
    await second.stop();
  });

  const { kind: lamps } = await start(restart, NEW_BUILD, options, 60_000);
  expect((await lamps.get('flipped').getSnapshot())?.updatedAt).toBeUndefined();
  expect((await lamps.get('untouched').getSnapshot())?.updatedAt).toBeTypeOf('number');
  expect((await lamps.get('deleted').history().next()).done).toBe(true);
  // The receipt of 0.3.0 has no outcome.
  expect(await lamps.get('flipped').send({ type: 'FLIP' }, { key: 'old' })).toMatchObject({
    value: 'on',
    outcome: undefined,
  });
  await lamps.get('flipped').send({ type: 'FLIP' });
  await lamps.get('deleted').create();
  const records: string[] = [];
  for (const id of ['flipped', 'deleted'])
    for await (const { sequence, kind, value } of lamps.get(id).history()) records.push(`${sequence} ${kind} ${value}`);
  expect(records).toEqual(['1 created off', '2 start on', '3 event off', '2 created off']);
});

it('dropped fields survive the steps of 0.5.0, and not its deletions', async () => {
  const notes = { small: 'note', large: 'n'.repeat(900_000) };
  const wipe: Migration = { context: ({ note }) => ({ text: note.toUpperCase() }) };
  const recover: Migration = { recover: (_, dropped) => ({ ...dropped[1] }), drops: ['text'] };
  const second = { version: 2, migrate: { 1: wipe } };
  const start = hostOf('plan', ({ xstate }) =>
    xstate.createMachine({ context: ({ input }: { input: { note?: string } }) => input }),
  );
  const { restart } = await storedDeployment(release('0.5.0'), 'local', 'mixed-dropped', async (restart, old) => {
    const first = await start(restart, old);
    for (const [size, note] of Object.entries(notes))
      for (const fate of ['kept', 'deleted']) await first.kind.get(`${size} ${fate}`).create({ note });
    await first.stop();
    const later = await start(restart, await loadLater(), second);
    expect(await later.kind.migrateAll()).toMatchObject({ migrated: 4 });
    await later.stop();
    const between = await start(restart, old, second);
    for (const size of Object.keys(notes)) {
      await between.kind.get(`${size} kept`).send({ type: 'TOUCH' });
      await between.kind.get(`${size} deleted`).delete();
      await between.kind.get(`${size} deleted`).create({});
    }
    await between.stop();
  });

  const { kind: plans } = await start(restart, NEW_BUILD, { version: 3, migrate: { 1: wipe, 2: recover } });
  const contextOf = async (id: string) => (await plans.get(id).send({ type: 'TOUCH' })).context;
  expect([(await contextOf('small kept')).note, (await contextOf('large kept')).note === notes.large]).toEqual([
    'note',
    true,
  ]);
  expect([await contextOf('small deleted'), await contextOf('large deleted')]).toEqual([{}, {}]);
});

it('a step of 0.5.0 after a refused event fails a precondition', async () => {
  const start = hostOf('claim', ({ xstate }) => xstate.createMachine({ on: { GO: { actions: 'note' } } }));
  const { restart } = await storedDeployment(release('0.5.0'), 'custom', 'mixed-revisions', async (restart, old) => {
    const first = (await start(restart, await loadLater())).kind.get('1');
    await first.create();
    await first.send({ type: 'UNKNOWN' });
    expect((await (await start(restart, old)).kind.get('1').send({ type: 'GO' })).revision).toBe(3);
  });

  const { kind: claims } = await start(restart, NEW_BUILD);
  const api = serveEntities(claims, { caller: () => 'ann', events: { GO: true }, view: () => ({}) });
  const go = async (revision: number) =>
    (await api(requestOf('ann', 'POST 1', { type: 'GO' }, { 'if-match': `"${revision}"` }))).status;
  expect([await go(1), await go(2)]).toEqual([412, 412]);
  await claims.get('1').send({ type: 'UNKNOWN' });
  expect([await go(1), await go(2), await go(3)]).toEqual([412, 412, 200]);
});

it('a schedule with catchUp repeats no run of 0.6.0', async () => {
  const START = Date.UTC(2027, 2, 1);
  /** Returns the days of the runs between two times. The host stops during a run. */
  async function run(build: Build, store: CustomStore, options: { catchUp?: true }, from: number, until: number) {
    const days: number[] = [];
    const entry = () => days.push(new Date().getUTCDate());
    const machine = build.xstate.createMachine(
      {
        initial: 'waiting',
        states: { waiting: { after: { nightly: 'running' } }, running: { entry, after: { [HOUR]: 'waiting' } } },
      },
      { delays: { nightly: build.cron('0 3 * * *', { timeZone: 'UTC', ...options }) } },
    );
    const clock = build.runtime.createVirtualClock(START + from);
    const system = await build.runtime.createSystem({ node: 'a', clock });
    await (await build.entities({ system, store, name: 'job', machine, shards: 1, leaseMs: HOUR }))
      .get('1')
      .getOrCreate();
    await clock.advance(until - from);
    await system.shutdown();
    return days;
  }
  const stopOn = (day: number) => (day - 1) * DAY + 3.5 * HOUR;
  const { notes } = await releasedData(
    new URL('released/0.6.0/mixed-schedule-custom.tar.br', import.meta.url),
    async () => {
      const store = new CustomStore();
      expect(await run(await loadLater(), store, { catchUp: true }, 0, stopOn(1))).toEqual([1]);
      expect(await run(await loadOldBuild(release('0.6.0')), store, {}, stopOn(1), stopOn(3))).toEqual([2, 3]);
      return store.data;
    },
  );
  expect(await run(NEW_BUILD, new CustomStore(notes), { catchUp: true }, stopOn(3), stopOn(5))).toEqual([4, 5]);
});
