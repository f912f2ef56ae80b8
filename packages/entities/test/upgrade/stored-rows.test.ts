/** @module-tag exhaustive */
/** @module-tag upgrade */

// What the rows of format 7 are the first to hold.

import { type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { unpack } from 'msgpackr';
import { describe, expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import type { EntitiesOptions } from '../../src/index.ts';
import { MIGRATIONS_ROW_ID } from '../../src/values/ids.ts';
import { type Build, NEW_BUILD } from './builds.ts';
import { SHARED_STORES, type Site } from './deployment.ts';
import { type Restart, type Source, storedDeployment } from './stored-deployment.ts';

const SOURCES = ['local', 'exported', ...SHARED_STORES] as const;
const MISSING = 'migrate has no entry for version 1';

const inCents = <T extends { price: number }>(old: T) => ({ ...old, price: 100 * old.price });
const V2 = { version: 2, migrate: { 1: { context: inCents, events: { ADD: inCents } } } };
const V3 = { version: 3, migrate: { ...V2.migrate, 2: { context: (old: object) => old } } };

const basketOf = ({ xstate: { assign, createMachine } }: Build): AnyStateMachine =>
  createMachine({
    context: { price: 5, items: [] as object[], chosen: null },
    on: {
      ADD: { actions: assign({ price: ({ context, event }) => context.price + event.price }) },
      CHOOSE: { actions: assign(({ event: { item } }) => ({ items: [item], chosen: item })) },
      ASK: { guard: ({ context }) => context.chosen === context.items[0], actions: () => {} },
    },
  });

async function deploy(restart: Restart, build: Build, options: Partial<EntitiesOptions<AnyStateMachine>>) {
  const instances = await restart(build);
  const [baskets] = await Promise.all(
    instances.map(({ open }) => open('basket', basketOf(build), { leaseMs: 2_000, ...options })),
  );
  return baskets ?? expect.fail('no instance');
}

/** An entity of version 1, which no later version has loaded. The last one that has run is 3. */
const basketsOf = (release: OldRelease, source: Source) =>
  storedDeployment(release, source, 'baskets', async (restart, old) => {
    const idle = (await deploy(restart, old, {})).get('idle');
    await idle.create();
    await idle.send({ type: 'CHOOSE', item: { name: 'tea' } }, { key: 'choose' });
    await (await deploy(restart, old, V3)).get('new').create();
  });

const rowOf = ({ custom }: Site, id: string) =>
  unpack(custom.data.get('basket')?.rows.get(id)?.data ?? expect.fail(`no row ${id}`));

describe.each(releasesFrom('0.9.0'))('the rows that $version stored', (release) => {
  it('have format 7, and one of them lists the migrations', async () => {
    const { site } = await basketsOf(release, 'custom');
    expect(rowOf(site, 'idle')).toMatchObject({
      format: 7,
      actor: { snapshot: { context: { price: 5, chosen: { name: 'tea' } } } },
      receipts: [{ fingerprint: expect.anything() }],
    });
    const migrations = { version: 3, from: [1, 2], ofMessages: [1] };
    expect(rowOf(site, MIGRATIONS_ROW_ID)).toMatchObject({ format: 7, actor: null, migrations });
  });

  it.for(SOURCES)('keep an object that is in two places as one, on the %s store', async (source) => {
    const { restart } = await basketsOf(release, source);
    const idle = (await deploy(restart, NEW_BUILD, V3)).get('idle');
    expect(await idle.send({ type: 'ASK' })).toMatchObject({ outcome: { taken: true }, context: { price: 500 } });
  });

  it.for(SOURCES)('wait for a migration that has been removed since, on the %s store', async (source) => {
    const { restart } = await basketsOf(release, source);
    // Without the record, these options would mean that no version has needed a migration.
    const forgetful = await deploy(restart, NEW_BUILD, { version: 3 });
    await expect(forgetful.get('idle').send({ type: 'ADD', price: 1 })).rejects.toThrow(MISSING);
    expect((await forgetful.get('new').send({ type: 'ADD', price: 1 })).context.price).toBe(6);
    const repaired = await deploy(restart, NEW_BUILD, V3);
    expect((await repaired.get('idle').send({ type: 'ADD', price: 1 })).context.price).toBe(501);
    expect(await repaired.count()).toMatchObject({ total: 2 });
  });
});
