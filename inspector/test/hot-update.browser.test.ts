/** @module-tag exhaustive */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { useBrowser } from '@synod/test-support/browser';
import { createServer } from 'vite';
import { expect, it, onTestFinished } from 'vitest';
import { synod } from '../src/vite/plugin.ts';
import { appDirectory } from './support/copied-tests.ts';

const open = useBrowser();
const PATIENT = { timeout: 30_000 };

const lamps = (state: string) => `import { createActor, createMachine } from 'xstate';
import { createSynodInspector } from '@synod/inspector/xstate';
const machine = createMachine({ id: 'lamp', initial: '${state}', states: { ${state}: {} } });
for (const _ of [1, 2]) (globalThis.kept ??= []).push(createActor(machine, { inspect: createSynodInspector() }).start());
import.meta.hot.accept();`;

it('follows a hot update, and marks only the actors of earlier loads as replaced', async (context) => {
  const root = await appDirectory();
  const save = (state: string) => writeFile(join(root, 'main.js'), lamps(state));
  await writeFile(join(root, 'index.html'), '<script type="module" src="/main.js"></script>');
  await save('bright');
  const server = await createServer({
    root,
    configFile: false,
    plugins: [synod()],
    optimizeDeps: { include: ['@synod/inspector/xstate', 'xstate'] },
    logLevel: 'silent',
    server: { host: '127.0.0.1', port: 0 },
  });
  onTestFinished(() => server.close());
  await server.listen();
  const url = server.resolvedUrls?.local[0] ?? '';
  await open(context, url);
  const { page } = await open(context, `${url}__synod/`);
  const actors = page.getByRole('list', { name: 'Actors' }).getByRole('button');
  const shows = (...states: readonly string[]) =>
    expect
      .poll(
        () =>
          actors.evaluateAll((all) =>
            all.map((each) => `${each.querySelector('.words')?.textContent}${each.ariaPressed === 'true' ? '*' : ''}`),
          ),
        PATIENT,
      )
      .toEqual(states);
  await shows('bright*', 'bright');

  await save('dimmed');
  await shows('replaced', 'replaced', 'dimmed*', 'dimmed');
  await expect.poll(() => page.locator('main svg text').allTextContents(), PATIENT).toContain('dimmed');

  await actors.nth(3).click();
  await save('dark');
  await shows('replaced', 'replaced', 'replaced', 'replaced', 'dark', 'dark*');
  await actors.nth(0).click();
  await shows('replaced*', 'replaced', 'replaced', 'replaced', 'dark', 'dark');
});
