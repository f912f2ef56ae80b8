/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { connect, defineInterface, serve } from '@synod/rpc';
import { createVirtualClock } from '@synod/runtime';
import { showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();

/**
 * A call whose first message is lost and whose procedure takes 100 ms, then one that misses its deadline.
 * The server's clock is an hour ahead.
 */
async function recorded(): Promise<TraceRecord[]> {
  const clock = createVirtualClock();
  const shop = defineInterface('shop', { order: {} });
  const order = () => new Promise<void>((resolve) => clock.setTimer(resolve, 100));
  const server = await serve(shop, { order }, { clock });
  const lose = ({ type }: { type: string }) => type === 'Call' && clock.now() === 0;
  const client = await connect(shop, server, { clock, retransmitMs: 300, lose });
  const records: TraceRecord[] = [];
  client.trace$.subscribe((record) => records.push(record));
  server.trace$.subscribe((record) => records.push({ ...record, at: record.at + 3_600_000 }));
  for (const timeoutMs of [500, 50])
    await Promise.allSettled([client.call.order(undefined, { timeoutMs }), clock.advance(1_000)]);
  await Promise.all([client.close(), server.close()]);
  // Same-thread calls are not marshalled, so add a fake 20 ms marshalling event at the retry.
  return records.flatMap((record) => {
    if (record.type !== 'send' || !('repeated' in record.message)) return [record];
    const { seq, at, node, from: actor } = record;
    const event = { ...record.message, type: 'rpc.marshalled', ms: 20 };
    return [record, { seq, at, node, clock: record.clock, type: 'emit', actor, event }];
  });
}

it('a call is drawn with its retry, its deadline and a breakdown of its time', {
  tags: 'exhaustive',
}, async (context) => {
  const inspector = await startInspector({ recording: { records: await recorded(), about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl());
  await untilRecordingLoaded(page);
  await showView(page, 'Calls', 'middle');
  const texts = (selector: string) => expect.poll(() => page.locator(selector).allTextContents());
  await texts('.call figcaption').toEqual(['order DEADLINE_EXCEEDED after 50 ms, 0 retries, deadline 50 ms']);
  await page.getByRole('listbox', { name: 'Calls' }).press('ArrowUp');
  await texts('.call figcaption').toEqual(['order returned after 400 ms, 1 retry, deadline 500 ms']);
  await texts('.call-shares li').toEqual([
    'marshalling 5 % 20 ms',
    'procedure 25 % 100 ms',
    'wire 0 % 0 ms',
    'waiting 70 % 280 ms',
  ]);
  expect(await page.getByRole('img', { name: 'Bind, Bound, Call (lost), Call again, Result' }).count()).toBe(1);
  expect(complaints).toEqual([]);
});
