/** @module-tag slow */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startInspector } from '@synod/inspector';
import { createSynodInspector } from '@synod/inspector/xstate';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { expect, it, onTestFinished } from 'vitest';
import { createActor, createMachine } from 'xstate';
import { sectionOf } from '../src/markdown.ts';
import { read } from '../src/pages.ts';
import { shell } from './support/shell.ts';

// Needs the registry. The workspace's copy of `@xstate/inspect` has a private XState 4, which a user does not get.
it('a receiver of @xstate/inspect, installed as the manual says, sees an actor', { tags: 'exhaustive' }, async () => {
  const section = sectionOf(read('packages/docs/reference/inspector.md'), 'receivers-of-xstateinspect') ?? '';
  const [install = '', code = '', run = ''] = fencedBlocksOf(section).map(({ text }) => text);
  const folder = await emptyDirectory();
  await runInCleanShell(folder, 'sh', '-ec', install);

  const inspector = await startInspector({ port: 0 });
  onTestFinished(() => inspector.stop());
  const inspect = createSynodInspector({ url: inspector.appUrl, name: 'shop' });
  onTestFinished(() => inspect.stop());
  createActor(createMachine({ id: 'door' }), { inspect }).start();

  await writeFile(join(folder, 'receiver.mjs'), code.replace(/127\.0\.0\.1[^']*/, inspector.receiverServer));
  const receiver = shell(folder, run);
  expect(await receiver.shows(/^service\.register door@shop$/m), receiver.output).toBe(true);
});
