/** @module-tag slow */

import { encodeTrace, type TraceRecord } from '@synod/protocol';
import { VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import { showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();

/**
 * A put, and then a transaction over two shards, shortened as for a live page.
 * Messages and commits take a millisecond each.
 */
async function recorded(): Promise<TraceRecord[]> {
  const system = await ShardedTestCluster.create({ shards: 2 });
  const keys = [...system.keysOf(0), ...system.keysOf(1)];
  const node = system.node(
    system.names.find((name) => [0, 1].every((shard) => system.around(shard).leader !== name)) as string,
  );
  await system.settle(Promise.all(keys.map((key) => node.put(key, '0'))));
  const records: TraceRecord[] = [];
  const traces = system.names.map((name) =>
    system.system(name).trace$.subscribe((record) => records.push(JSON.parse(encodeTrace(record, VIEWER_LIMITS)))),
  );
  await system.settle(node.put(keys[0] as string, '1'));
  await system.settle(node.transact({ success: keys.map((key) => ({ type: 'put', key, value: '2' })) }));
  await system.clock.advance(20);
  for (const trace of traces) trace.unsubscribe();
  return records;
}

it('the Requests view shows the replication stages of a request, and the shards of a transaction', {
  tags: 'exhaustive',
}, async (context) => {
  const inspector = await startInspector({ recording: { records: await recorded(), about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl());
  await untilRecordingLoaded(page);
  await showView(page, 'Requests', 'middle');
  const texts = (selector: string) => expect.poll(() => page.locator(selector).allTextContents());
  await page.getByRole('option', { name: /^transaction/ }).click();
  await texts('.request-parts button').toEqual([
    'raft.0 begin, prepare, vote yes',
    'raft.1 prepare, vote yes',
    'raft.0 decision: commit, redo',
    'raft.1 redo',
    'raft.0 outcome, forget',
    'raft.1 forget',
  ]);
  await page.getByRole('button', { name: /decision/ }).click();
  await texts('.request-stages li').toContainEqual(
    expect.stringMatching(/^state machine n\d applies it: decision: commit, redo/),
  );
  await page.getByRole('option', { name: /^put/ }).click();
  await texts('.request-stages li').toEqual(
    [
      /^client n\d asks for put k\d+ 0 ms$/,
      /^routing sent to raft.0@n\d 0 ms$/,
      /^leader n\d receives it 1 ms$/,
      /^log entry \d+ is on the disk of n\d 2 ms$/,
      /^quorum n\d, n\d have it on disk too 3 ms$/,
      /^commit n\d commits entry \d+ 4 ms$/,
      /^state machine n\d applies it 4 ms$/,
      /^response n\d has the answer 5 ms$/,
    ].map((text) => expect.stringMatching(text)),
  );
  expect(complaints).toEqual([]);
});
