/** @module-tag exhaustive */

import { join } from 'node:path';
import { createKvClient } from '@synod/kv/client';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished } from 'vitest';

const open = useBrowser();

it('a user writes and reads a key, and the story follows the write or says that it is in doubt', async (context) => {
  const data = join(await emptyDirectory(), 'kv');
  const launcher = startCommand(['run', 'kv', '--nodes', '3', '--port', '0', '--data', data]);
  const [, url = ''] = await launcher.saw(/Inspector +(\S+)/);
  const [, api] = await launcher.saw(/curl -X PUT (\S+)/);
  const { page, complaints } = await open(context, url);
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const status = () => expect.poll(() => page.locator('.key-form output').textContent());
  const story = (key: string) =>
    expect.poll(() => page.locator('.told-line p', { hasText: `“${key}”` }).allTextContents());
  await page.getByRole('button', { name: 'Kill the leader' }).waitFor();
  await press('Read');
  await status().toBe('There is no key “greeting”.');

  // Another client writes often enough for the story to stop narrating its writes.
  const put = async () => (await fetch(`${api}-2`, { method: 'PUT', body: 'noise' })).text();
  for (let count = 0; count < 5; count++) await put();
  await Promise.all([put(), page.getByLabel('Value', { exact: true }).press('Enter'), put()]);
  await status().toBe('“greeting” is written.');
  const { revision } = await (await fetch(`${api}`, { headers: { accept: 'application/json' } })).json();
  await story('greeting').toEqual(
    [/^You write/, new RegExp(`appended .* entry ${revision}\\.$`), /replicated/, /committed/, /applied/].map((text) =>
      expect.stringMatching(text),
    ),
  );
  await expect.poll(() => page.locator('.key-form li.good').count()).toBe(4);
  await press('Read');
  await status().toBe('“greeting” is “hello”.');
  await expectAccessible(page);

  for (const node of ['n2', 'n3']) await press(`Pause ${node}`);
  await page.getByLabel('Key', { exact: true }).fill('<b>');
  await press('Write');
  await status().toBe('“<b>” is in doubt: it may still take effect.');
  await story('<b>').toContainEqual(expect.stringMatching(/is in doubt.*majority/));
  expect(await page.locator('.key-form li', { hasText: 'committed' }).textContent()).toBe('○ committed');
  expect(complaints).toEqual([]);
  launcher.child.kill('SIGINT');
  expect((await launcher.ended).code).toBe(0);
});

it('with shards, the story does not follow another client’s write of the same key and number', async (context) => {
  const data = join(await emptyDirectory(), 'kv');
  const launcher = startCommand(['run', 'kv', '--nodes', '1', '--shards', '2', '--port', '0', '--data', data]);
  const [, url = ''] = await launcher.saw(/Inspector +(\S+)/);
  const [, api = ''] = await launcher.saw(/curl -X PUT (\S+)/);
  const { page } = await open(context, url);
  const field = page.getByLabel('Value', { exact: true });
  await field.waitFor();
  // Each new client gives its first write the same number.
  const connect = () => createKvClient({ endpoints: [new URL(api).origin] });
  const changes: { value: unknown; revision: number }[] = [];
  const { position } = await connect().list({ prefix: 'greeting' });
  const watch = connect()
    .watch({ prefix: 'greeting' }, position)
    .subscribe((change) => changes.push(change));
  onTestFinished(() => watch.unsubscribe());
  let isWritten = false;
  const write = async () => {
    await field.press('Enter');
    await page.getByText('“greeting” is written.').waitFor();
  };
  const race = async () => {
    while (!isWritten) await connect().put('greeting', 'noise');
  };
  await Promise.all([race(), race(), write().finally(() => (isWritten = true))]);
  const appended = await page.locator('.told-line p', { hasText: 'appended “greeting”' }).textContent();
  const revisionsOf = (text: string) => changes.filter(({ value }) => value === text).map(({ revision }) => revision);
  await expect.poll(() => revisionsOf('hello')).toHaveLength(1);
  await expect.poll(() => revisionsOf('noise')).not.toHaveLength(0);
  expect(appended).toContain(`as entry ${revisionsOf('hello')[0]}.`);
  watch.unsubscribe();
  launcher.child.kill('SIGINT');
  expect((await launcher.ended).code).toBe(0);
});
