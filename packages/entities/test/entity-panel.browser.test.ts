/** @module-tag slow */

import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import { useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const open = useBrowser();

const MARKUP = '<b>ann</b>';

const order = createMachine(
  {
    id: 'order',
    context: { total: 0 },
    on: {
      ADD: { actions: assign({ total: ({ context }) => context.total + 1 }) },
      PAY: { guard: 'isSmall', actions: 'charge' },
      ORDER: { actions: sendToEntity('stock', 'tea', { type: 'RESERVE' }) },
    },
  },
  { guards: { isSmall: ({ context }) => context.total < 10 } },
);

it('an operator reads a history, follows a message to a parked entity, and resumes it', {
  tags: 'exhaustive',
}, async (context) => {
  const test = new TestInstances();
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  let isDown = true;
  const count = fromPromise(async () => 1);
  const book = assign(() => {
    if (isDown) throw new Error(MARKUP);
    return {};
  });
  const stock = createMachine({
    id: 'stock',
    initial: 'counting',
    states: {
      counting: { invoke: { id: 'count', src: count, onDone: { target: 'ready', actions: book } } },
      ready: {},
    },
  });
  const first = (await test.open('a', order, { historyMs: Infinity })).get('o1');
  const tea = (await test.open('a', stock, { historyMs: Infinity })).get('tea');
  await test.settle(Promise.all([first.create(), tea.create()]));
  await test.clock.advance(60_000);
  await test.settle(Promise.all(range(60).map(() => first.send({ type: 'ADD' }))));
  await test.settle(first.send({ type: 'ORDER' }));
  const publisher = publishTrace({
    ...{ url: inspector.publishUrl, token: inspector.publisherToken, node: 'a' },
    trace$: test.nodes.system('a').trace$,
    entities: { history: true, actions: true },
  });
  onTestFinished(() => publisher.stop());
  const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
  // The store answers only while virtual time runs.
  const texts = (selector: string) =>
    expect.poll(() => test.clock.advance(100).then(() => page.locator(selector).allTextContents()));
  const shows = (selector: string, text: string) => texts(selector).toContainEqual(expect.stringContaining(text));
  const click = (name: string) => page.getByLabel('Selected entity').getByRole('button', { name, exact: true }).click();
  const ROWS = '.entity-history [aria-current]';

  await shows('body', 'o1');
  await page.getByText('o1', { exact: true }).first().click();
  await texts(ROWS).toHaveLength(50);
  await click('Show older records');
  await texts(ROWS).toHaveLength(62);
  await test.settle(first.send({ type: 'PAY' }, { by: MARKUP }));
  await shows('.entity-why', 'The guard isSmall was false: context.total is 60.');
  await shows('.entity-record header', `by ${MARKUP}`);
  await texts(ROWS).toHaveLength(63);
  await shows('.entity-why', `RESERVE waits for stock/tea, which is parked in counting: ${MARKUP}.`);

  await click('stock/tea');
  await shows('.entity-why', 'the step that handles its result failed 11 times.');
  await click('× 11');
  await texts(ROWS).toHaveLength(13);
  isDown = false;
  await click('Resume');
  await shows('.notice', 'Resumed stock tea.');
  await shows(ROWS, 'Moved: counting → ready');
  await shows(ROWS, 'resumed inspector');
  await click('Show on chart');
  await click('created');
  await shows('.leaf.active', 'counting');
  expect(complaints).toEqual([]);
});
