/** @module-tag exhaustive */

import { execFileSync } from 'node:child_process';
import { createSynodInspector } from '@synod/inspector/xstate';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { openTestSocket } from '@synod/test-support/inspector';
import { expect, it } from 'vitest';
import { createActor, createMachine } from 'xstate';

it('synod inspect with no file or cluster accepts plain XState apps at the URLs that it prints', async () => {
  const { child, ended, saw } = startCommand(['inspect', '--json']);
  const [text] = await saw(/\{.*\}/s);
  const { url, appUrl, statelyUrl, receiverServer } = JSON.parse(text) as Record<string, string>;
  expect((await fetch(url ?? '', { redirect: 'manual' })).status).toBe(303);
  const inspect = createSynodInspector({ url: appUrl ?? '', name: 'shop' });
  createActor(createMachine({ id: 'm', initial: 'a', states: { a: {} } }), { inspect }).start();
  const receiver = openTestSocket(`ws://${receiverServer}`);
  await receiver.opened;
  receiver.socket.send('{"type":"xstate.inspecting"}');
  await expect.poll(() => receiver.frames).toMatchObject([{ type: 'service.register', sessionId: 'm@shop' }]);
  await openTestSocket(statelyUrl ?? '').opened;
  await inspect.stop();
  child.kill('SIGINT');
  expect((await ended).code).toBe(0);
});

it('synod inspect keeps the addresses for apps and systems after a restart, even if a second inspector ran meanwhile', async () => {
  const directory = await emptyDirectory();
  const start = async () => {
    const command = startCommand(['inspect', '--json'], undefined, directory);
    const { appUrl, publishUrl, publisherToken } = JSON.parse((await command.saw(/\{.*\}/s))[0]);
    await openTestSocket(publishUrl, { authorization: `Bearer ${publisherToken}` }).opened;
    return { ...command, appUrl, publisherToken };
  };
  const first = await start();
  expect((await start()).appUrl).not.toBe(first.appUrl);
  first.child.kill('SIGINT');
  await first.ended;
  expect(await start()).toMatchObject({ appUrl: first.appUrl, publisherToken: first.publisherToken });
});

it('synod inspect keeps its tokens out of git', async () => {
  const directory = await emptyDirectory();
  const git = (...args: string[]) => execFileSync('git', args, { cwd: directory, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  await startCommand(['inspect', '--json'], undefined, directory).saw(/\{.*\}/s);
  expect(git('status', '--porcelain', '--ignored')).toBe('!! .synod/\n');
});

it.each(['short', 'with space in it, and long enough'])(
  'synod inspect refuses SYNOD_APP_TOKEN="%s" with status 2',
  async (token) => {
    process.env.SYNOD_APP_TOKEN = token;
    const { ended } = startCommand(['inspect']);
    delete process.env.SYNOD_APP_TOKEN;
    expect(await ended).toMatchObject({ code: 2, err: expect.stringContaining('SYNOD_APP_TOKEN') });
  },
);
