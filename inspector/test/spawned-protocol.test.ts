/** @module-tag slow */

import { createWebSocketInspector } from '@statelyai/inspect';
import { protocol as raft } from '@synod/machines/raft';
import { createSystem } from '@synod/runtime';
import { collectRecords, summariseRecord } from '@synod/test-support/inspector';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startInspector } from '../src/index.ts';
import { createSynodInspector } from '../src/record/inspector.ts';
import { useCleanup } from './support/cleanup.ts';

const later = useCleanup();

async function spawnRaft() {
  const system = await createSystem({ node: 'n1' });
  onTestFinished(() => system.shutdown());
  return system.spawn('raft', raft, { input: { peers: [] } });
}

it('@statelyai/inspect shows a spawned protocol through actor.system.inspect', async () => {
  const server = later(await startInspector());
  const records = await collectRecords(server);
  (await spawnRaft()).system.inspect(later(createWebSocketInspector({ url: server.statelyUrl })).inspect);

  const lines = () => records().map(summariseRecord);
  await expect
    .poll(lines, { timeout: 20_000 })
    .toContainEqual(expect.stringMatching(/^transition raft .*"leader".*\[raft/));
  expect(lines()[0]).toMatch(/^spawn raft .*follower/);
  expect(lines().filter((line) => line.startsWith('note'))).toEqual([]);
});

it('createSynodInspector names publishTrace for a spawned protocol', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const server = later(await startInspector());
  (await spawnRaft()).system.inspect(later(createSynodInspector({ url: server.appUrl })));
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Use publishTrace')]]);
});
