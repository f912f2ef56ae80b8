/** @module-tag slow */

import { needsBuildOf } from '@synod/test-support/old-build';
import { expect, test } from 'vitest';
import type { EntityTable } from '../../src/contract/store.ts';
import { RELEASE_MARK } from '../../src/releases/hosts.ts';
import { DETAILS, entityWrite, historyOf, historyRows, MEMBER, numberedIds, SHARDS } from '../stores/support.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, type Instance, NODES } from './deployment.ts';

const IDS = numberedIds(40);

async function createReplicas(old: Build) {
  const deployment = await createDeployment('replicated', old);
  const running = new Map<string, Instance & { table: EntityTable }>();
  const table = (node: string) => running.get(node)?.table as EntityTable;
  const stop = (node: string) => running.get(node)?.system.shutdown();
  const start = async (node: string, build: Build) => {
    await stop(node);
    const instance = await deployment.start(node, build);
    const store = build.replicatedStore({
      peers: NODES.filter((each) => each !== node),
      raft: { snapshotBytes: 16_384 },
    });
    running.set(node, {
      ...instance,
      table: await store.open({ system: instance.system, name: 'order', shards: SHARDS }),
    });
    const member = { ...MEMBER, node, id: build === old ? node : node + RELEASE_MARK };
    await expect.poll(() => table(node).updateOwnership({ member, evict: [], assign: [] })).toBeDefined();
  };
  let revision = 0;
  /** Writes each row once, with details and a record if the node knows them. Rows grow and shrink. */
  const write = async (node: string) => {
    const data = new Uint8Array(++revision % 2 ? 600 : 200);
    const extra = { details: DETAILS, history: { put: historyRows(revision, 1) } };
    const fields = { revision, data, ...(running.get(node)?.build !== old && extra) };
    await expect.poll(() => table(node).load([])).toEqual([]);
    for (let at = 0; at < IDS.length; at += 4)
      expect(await table(node).commit(IDS.slice(at, at + 4).map((id) => entityWrite(id, fields)))).toEqual([]);
  };
  const expectRows = async (node: string, details?: typeof DETAILS) =>
    expect((await table(node).load(IDS)).map((row) => [row.revision, row.details])).toEqual(
      IDS.map(() => [revision, details]),
    );
  return { table, start, stop, write, expectRows };
}

test(
  'replicas agree during an upgrade from 0.3.0, and keep all rows after a rollback',
  needsBuildOf('0.3.0'),
  async () => {
    const old = await loadOldBuild();
    const { table, start, stop, write, expectRows } = await createReplicas(old);
    await Promise.all(NODES.map((node) => start(node, old)));
    await write('a');
    for (const node of 'ab') await start(node, NEW_BUILD);
    await stop('c');
    await write('a');
    expect(table('a').limitation?.()).toContain('0.3.0 (c)');
    await start('c', NEW_BUILD);
    for (const node of NODES) await expectRows(node);

    await write('a');
    for (const node of NODES) {
      await expectRows(node, DETAILS);
      expect(await historyOf(table(node), '0')).toEqual(historyRows(3, 1));
    }
    await stop('c');
    await start('a', NEW_BUILD);
    await write('a');
    await expectRows('b', DETAILS);

    await start('c', old);
    await expectRows('c');
    await write('a');
    expect(table('a').limitation?.()).toContain('0.3.0 (c)');
    await write('c');
    for (const node of NODES) await expectRows(node);
  },
);
