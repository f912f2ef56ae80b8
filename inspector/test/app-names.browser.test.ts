/** @module-tag exhaustive */

import { expectAccessible } from '@synod/test-support/axe';
import { showView, useBrowser } from '@synod/test-support/browser';
import { expect, it } from 'vitest';
import { createActor } from 'xstate';
import { startInspector } from '../src/index.ts';
import { createSynodInspector } from '../src/record/inspector.ts';
import { rowList } from './support/row-list.ts';

const open = useBrowser();

it('the details call a child as the list does, and explain a stopChild that stops nobody', async (context) => {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
  const inspect = createSynodInspector({ url: inspector.appUrl, name: 'app' });
  context.onTestFinished(() => inspect.stop());
  const actor = createActor(rowList, { inspect }).start();
  await page.locator('.app .large').waitFor();
  for (let count = 0; count < 4; count++) actor.send({ type: 'ADD' });
  for (let at = 0; at < 4; at++) actor.send({ type: 'TELL', at, what: 'PING' });
  actor.send({ type: 'STOP', at: 1 });
  actor.send({ type: 'STOP', id: 'plums' });

  const details = () => expect.poll(() => page.locator('.event-details').textContent());
  const rows = (text: string) => page.getByRole('option').filter({ hasText: text });
  const marked = page.getByRole('option').getByRole('img', { name: 'An action had no effect' });
  await marked.click();
  await details().toMatch(/stopChild\("plums"\) stopped nobody. Running children: row \(id "x:\d+"\), row-3/);
  await expectAccessible(page);
  await showView(page, 'Sequence', 'middle');
  await rows('stopChild(row-2)').click();
  await details().toContain('Stoppedrow-2');
  await rows('ADD').last().click();
  await details().toMatch(/Actor row-4.*Startedrow-4/);
  expect(complaints).toEqual([]);
});
