/** @module-tag exhaustive */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import type { Locator } from 'playwright-core';
import { createServer } from 'vite';
import { expect, it, onTestFinished } from 'vitest';
import { synod } from '../src/vite/plugin.ts';
import { appDirectory } from './support/copied-tests.ts';

const open = useBrowser();

const APP = `import { assign, createActor, createMachine, sendParent, sendTo, setup } from 'xstate';

interface Row {
  amount: number;
}

const row = createMachine({
  context: ({ input }): Row => ({ amount: input.amount }), // initial amount
  on: {
    TYPE: {
      actions: [
        sendParent(({ context }) => ({ type: 'CHANGED', amount: context.amount })), // stale payload
        assign({ amount: ({ event }) => event.amount }), // row amount
      ],
    },
  },
});

const list = createActor(setup({
  actions: {
    add: assign({
      sums: ({ event }) => ({ total: event.amount }), // total
      count: ({ context }) => context.count - 1, // wrong assign
    }),
  },
}).createMachine({
  id: 'list',
  context: { sums: { total: 0 }, count: 0 }, // initial list
  invoke: { id: 'row', src: row, input: { amount: 3 } }, // input
  on: {
    EDIT: { actions: sendTo('row', ({ event }) => ({ type: 'TYPE', amount: event.amount })) }, // forward
    CHANGED: [{ guard: () => false }, { actions: 'add' }],
  },
})).start();

document.querySelector('button').onclick = function onClick() {
  list.send({ type: 'EDIT', amount: 50, form: { rows: [{ id: 7 }], note: 'n'.repeat(200), last: 1 } }); // wrong argument
};
`;

/** The comments on the lines to which a part of the page links. */
const linkedLines = (part: Locator) =>
  expect.poll(async () =>
    (await part.getByRole('link').allTextContents()).map(
      (text) => APP.split('\n')[Number(text.split(':')[1]) - 1]?.split('// ')[1],
    ),
  );

it('leads from a wrong value to the lines that caused it', async (context) => {
  const root = await appDirectory();
  const html = '<link rel="icon" href="data:,"><button>Go</button><script type="module" src="/main.ts"></script>';
  await writeFile(join(root, 'index.html'), html);
  await writeFile(join(root, 'main.ts'), APP);
  const plugins = [synod({ inspectAll: true })];
  const server = await createServer({ root, logLevel: 'silent', plugins, server: { host: '127.0.0.1', port: 0 } });
  onTestFinished(() => server.close());
  await server.listen();
  const url = server.resolvedUrls?.local[0] ?? '';
  const app = await open(context, url);
  const { page, complaints } = await open(context, `${url}__synod/`);
  const value = (name: string) =>
    page
      .getByRole('tree', { name: 'Current context' })
      .getByRole('treeitem')
      .filter({ hasText: new RegExp(`^.?${name}`) });
  const changes = page.getByRole('region', { name: /^Changes of/ });
  const causes = page.getByRole('list', { name: 'Causes' });

  await value('count').click();
  await app.page.getByRole('button').click();
  await linkedLines(changes).toEqual(['wrong assign', 'initial list']);
  for (const width of [720, 1280]) {
    await page.setViewportSize({ width, height: 720 });
    const isInView = (link: Element) => {
      const { right, bottom } = link.getBoundingClientRect();
      return document.elementFromPoint(right - 2, bottom - 2) === link;
    };
    await expect.poll(() => changes.getByRole('link').first().evaluate(isInView)).toBe(true);
  }
  await expectAccessible(page);

  await value('sums').click();
  await value('total').click();
  await expect.poll(() => changes.textContent()).toMatch(/^Changes of sums.total0 → 3/);
  await changes.getByRole('button', { name: /list on CHANGED/ }).click();
  await linkedLines(causes).toEqual(['stale payload', 'forward', 'wrong argument']);
  await expectAccessible(page);

  expect(await causes.textContent()).toContain('{amount: 50, form: {rows: [{id: 7}], note: "nnn');
  await causes.locator('summary').click();
  await causes.getByRole('treeitem', { name: /^form/ }).click();
  await causes.getByRole('treeitem', { name: /^last/ }).waitFor();

  // The way back also leads from the step of another actor.
  await causes.getByRole('button', { name: /row on TYPE/ }).click();
  await page.getByRole('button', { name: 'Back to the changes of sums.total' }).click();
  await changes.getByRole('button', { name: /list on CHANGED/ }).press('Enter');
  await expect.poll(() => page.locator(':focus').textContent()).toBe('Back to the changes of sums.total');

  await causes.getByRole('button', { name: /row on TYPE/ }).click();
  await value('amount').click();
  await linkedLines(changes).toEqual(['row amount', 'initial amount', 'input']);
  expect(await changes.textContent()).toContain('input: {amount: 3}');
  expect(complaints).toEqual([]);
});
