/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import { savePicture, showView, useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { TestInstances } from './instances.ts';
import { orderMachine } from './machines.ts';

const open = useBrowser();

const ID = '<b>ann</b>@example.com/17 ü';

it('a read-only page lists entities, and follows one through eviction and a move', {
  tags: 'exhaustive',
}, async (context) => {
  const test = new TestInstances();
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  const publish = (node: string, entities = true) => {
    const { trace$ } = test.nodes.system(node);
    const publisher = publishTrace({
      url: inspector.publishUrl,
      token: inspector.publisherToken,
      node,
      trace$,
      entities,
    });
    onTestFinished(() => publisher.stop());
    return publisher;
  };
  const a = await test.open('a', orderMachine, { idleMs: 10_000 });
  const ids = [...Array(60).keys(), ID].map(String);
  await test.settle(Promise.all(ids.map((id) => a.get(id).create({ items: [] }))));
  publish('a');
  const { page, complaints } = await open(context, inspector.newUrl());
  // The store answers only while virtual time runs.
  const texts = (selector: string) =>
    expect.poll(() => test.clock.advance(20).then(() => page.locator(selector).allTextContents()));
  const place = (text: string) => texts('.entity-place').toEqual([expect.stringContaining(text)]);

  await texts('.shard-owners li').toEqual([' a 16 shards, 61 in memory']);
  await texts('.entity-list td:first-child').toHaveLength(50);
  expect(Object.keys(inspector.world.a?.actors ?? {}).filter((actor) => actor.startsWith('order/'))).toHaveLength(5);
  await page.getByLabel('Next page').click();
  await texts('.entity-list td:first-child').toHaveLength(11);
  await page.getByLabel('Look up an id').fill(ID);
  await page.keyboard.press('Enter');
  await place('on a · in memory');

  await test.until(() => a.status().active === 0);
  await place('on a · idle');
  await page.getByRole('button', { name: 'Show on chart' }).click();
  await texts('.leaf.active').toEqual([expect.stringContaining('open')]);
  expect(a.status().active).toBe(0);

  const b = await test.open('b', orderMachine);
  const publisher = publish('b');
  await page.getByRole('button', { name: 'Trace', exact: true }).click();
  await texts('.status-bar').toEqual([expect.stringContaining('2 of 2 nodes up')]);
  await test.settle(Promise.all(ids.flatMap((id) => [a.get(id).getSnapshot(), b.get(id).getSnapshot()])));
  await showView(page, 'Statistics');
  await page.getByLabel('Show internal actors').check();
  await texts('.pane.side').toEqual([expect.stringContaining('Answer')]);
  await page.getByLabel('Show internal actors').uncheck();
  await texts('.pane.side').toEqual([expect.not.stringMatching(/Question|Answer/)]);
  await page.getByRole('tab', { name: 'Entities' }).click();
  await place('Shard');
  await page.getByRole('button', { name: 'Show on chart' }).click();
  await test.shutdown('a');
  await test.settle(b.get(ID).send({ type: 'PAY' }));
  await place('on b · in memory');
  await texts('.leaf.active').toEqual([expect.stringContaining('paid')]);
  await page.getByRole('button', { name: 'Show on chart' }).click();
  const paid = page.getByRole('group', { name: 'States of order' }).getByRole('button', { name: /^paid/ });
  await paid.waitFor();
  await page.getByRole('button', { name: 'Fit', exact: true }).click();
  await paid.click();
  await texts('.entity-list td:first-child').toEqual([ID]);

  const saved = async (type: 'svg' | 'png') => {
    const [download] = await Promise.all([page.waitForEvent('download'), savePicture(page, 'Entities', type)]);
    return readFile(await download.path());
  };
  expect(String(await saved('svg'))).toContain('&lt;b&gt;ann&lt;/b&gt;@example.com/17 ü');
  expect((await saved('png')).toString('latin1', 1, 4)).toBe('PNG');

  await publisher.stop();
  publish('b', false);
  await texts('.entity-list [role=alert]').toEqual([expect.stringContaining('b does not publish the entities')]);
  expect(complaints).toEqual([]);
});
