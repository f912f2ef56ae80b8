/** @module-tag exhaustive */
/** @module-tag upgrade */

// The last release has today's formats, so its instances run beside those of this one.

import { LAST_RELEASE, NEEDS_LAST_BUILD } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { autocommit } from '../autocommit.ts';
import { newDirectory, numberedIds } from '../stores/support.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { CLUSTER, createSite, NODES, type Site, type StoreKind, startInstance } from './deployment.ts';

const IDS = numberedIds(40, 'note-');

const noteOf = ({ xstate: { assign, createMachine } }: Build) =>
  createMachine({
    context: { items: [] as unknown[] },
    on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
  });

/** Returns a function that starts a host. It uses its own build's transport: through PostgreSQL, or WebSockets. */
function hostsAt(site: Site) {
  const urls = new Map<string, string | undefined>();
  const peers = (peer: string) => urls.get(peer);
  return async (node: string, build: Build) => {
    const transport = site.databaseUrl
      ? build.createPostgresTransport({ cluster: CLUSTER, pool: postgresPool(site.databaseUrl) })
      : build.runtime.createWebSocketTransport({ cluster: CLUSTER, peers, backoff: { maxMs: 100 } });
    const { open, system, kill } = await startInstance(site, { node, build, transport, aheadMs: 0, log() {} });
    if ('url' in transport) urls.set(node, transport.url);
    return { notes: await open('note', noteOf(build)), stop: () => system.shutdown().then(kill) };
  };
}

const SHARED: StoreKind[] = ['replicated', 'custom', ...(lacksPostgres ? [] : (['postgres'] as const))];

describe(`the hosts of ${LAST_RELEASE.version}`, NEEDS_LAST_BUILD, () => {
  it.for(SHARED)('are replaced one after the other, on the %s store', async (kind) => {
    const [old, site] = await Promise.all([loadOldBuild(LAST_RELEASE), createSite(kind, newDirectory())]);
    const start = hostsAt(site);
    const hosts = await Promise.all(NODES.map((node) => start(node, old)));
    await Promise.all(IDS.map((id) => hosts[0]?.notes.get(id).create()));
    const items: string[] = [];
    for (const [at, node] of NODES.entries()) {
      await hosts[at]?.stop();
      hosts[at] = await start(node, NEW_BUILD);
      // Once each host has shards, requests pass between the releases in both directions.
      await expect.poll(() => Math.min(...hosts.map(({ notes }) => notes.status().shards))).toBeGreaterThan(0);
      for (const first of hosts) {
        const item = `${items.length}`;
        items.push(item);
        // Each host repeats the request with its key.
        for (const { notes } of [first, ...hosts]) {
          const answers = await Promise.all(IDS.map((id) => notes.get(id).send({ type: 'ADD', item }, { key: item })));
          expect(answers.map(({ context }) => context.items)).toEqual(IDS.map(() => items));
        }
      }
    }
  });

  it('refuse a condition, and never ignore it', async () => {
    const [old, site] = await Promise.all([loadOldBuild(LAST_RELEASE), createSite('custom', newDirectory())]);
    const start = hostsAt(site);
    const hosts = [await start('a', old), await start('b', NEW_BUILD)] as const;
    await expect.poll(() => Math.min(...hosts.map(({ notes }) => notes.status().shards))).toBeGreaterThan(0);
    const notes = IDS.map((id) => hosts[1].notes.get(id));
    await Promise.all(notes.map((note) => note.create()));
    const sent = notes.map((note) => note.send({ type: 'ADD', item: 1 }, { if: () => false }).catch((error) => error));
    const answers = (await Promise.all(sent)).map(({ code, outcome }) => code ?? outcome.guards[0]);
    expect(new Set(answers)).toEqual(new Set(['(if)', 'ENTITY_CHANGED']));
    for (const note of notes) expect((await note.getSnapshot())?.context.items).toEqual([]);
  });

  it('open a data directory that this release has written', async () => {
    const [old, site] = await Promise.all([loadOldBuild(LAST_RELEASE), createSite('local', newDirectory())]);
    const start = hostsAt(site);
    for (const [item, build] of [old, NEW_BUILD, old, NEW_BUILD].entries()) {
      const { notes, stop } = await start('a', build);
      await notes.get('1').getOrCreate();
      const { context } = await notes.get('1').send({ type: 'ADD', item });
      expect(context.items).toEqual([0, 1, 2, 3].slice(0, item + 1));
      await stop();
    }
  });

  it.skipIf(lacksPostgres).for(['old', 'new'])('share sqlSender with this release, if the host is %s', async (host) => {
    const [old, site] = await Promise.all([loadOldBuild(LAST_RELEASE), createSite('postgres', newDirectory())]);
    const [hosting, sending] = host === 'old' ? [old, NEW_BUILD] : [NEW_BUILD, old];
    const { notes } = await hostsAt(site)('a', hosting);
    const client = autocommit(postgresPool(site.databaseUrl));
    const sender = sending.sqlSender({ name: 'note', machine: noteOf(sending), version: 1 });
    const item = { cents: 500n, at: new Date(5) };
    await sender.create(client, '1');
    await sender.send(client, '1', { type: 'ADD', item });
    await expect.poll(async () => (await notes.get('1').getSnapshot())?.context.items).toEqual([item]);
  });
});
