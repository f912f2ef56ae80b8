/** @module-tag exhaustive */

import { cp, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TraceRecord } from '@synod/protocol';
import { useBrowser } from '@synod/test-support/browser';
import { openTestSocket } from '@synod/test-support/inspector';
import { createServer } from 'vite';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { appDirectory, INSPECTOR } from './support/copied-tests.ts';

const open = useBrowser();

const CONFIG = `import { svelte } from '@sveltejs/vite-plugin-svelte';
import { synod } from '@synod/inspector/vite';
import vue from '@vitejs/plugin-vue';
export default { plugins: [vue(), svelte(), synod()], optimizeDeps: { include: ['@synod/inspector/xstate'] } };`;

/** Serves the apps in `frameworks/`, and watches their inspector as a page does. */
async function serveApps() {
  const root = await appDirectory();
  await cp(join(INSPECTOR, 'test/frameworks'), root, { recursive: true });
  await writeFile(join(root, 'vite.config.js'), CONFIG);
  for (const name of ['vue', 'svelte', '@sveltejs'])
    await symlink(join(INSPECTOR, 'node_modules', name), join(root, 'node_modules', name));
  const server = await createServer({ root, logLevel: 'silent', server: { host: '127.0.0.1', port: 0 } });
  onTestFinished(() => server.close());
  await server.listen();
  const { origin, host } = new URL(server.resolvedUrls?.local[0] ?? '');
  const { frames } = openTestSocket(`ws://${host}/__synod/watch`, { origin });
  return { origin, records: () => frames.flatMap((frame) => (frame.records ?? []) as TraceRecord[]) };
}

/** Edits and saves a note. Returns what the app shows, and how often its functions ran. */
async function editNote(context: TestContext, url: string) {
  const { page, complaints } = await open(context, url);
  expect(complaints).toEqual([]);
  for (const name of ['Save', 'Tag', 'Next', 'Tag']) await page.getByRole('button', { name }).click();
  await page.getByLabel('Text').pressSequentially('abc');
  await page.getByRole('button', { name: 'Save' }).click();
  return { shown: await page.getByText(/^saved/).textContent(), calls: await page.evaluate('calls'), complaints };
}

it.for([
  // `@xstate/vue` reads its snapshot within `send`, so the effect also runs after the note is saved.
  { app: 'a Vue app', query: 'vue&bare', effect: 3, showsPayload: true },
  { app: 'a Svelte app', query: 'svelte', effect: 2, showsPayload: true },
  { app: 'a Svelte app without `untrack`', query: 'svelte&bare', effect: 2, showsPayload: false },
])(
  '$app whose effect sends reactive state behaves as without the inspector',
  async ({ query, effect, showsPayload }, context) => {
    const { origin, records } = await serveApps();
    const plain = await editNote(context, `${origin}/?${query}`);
    expect(plain).toEqual({ shown: 'saved 2', calls: { effect, guard: 2, getter: 0 }, complaints: [] });
    expect(await editNote(context, `${origin}/?${query}&name=notes`)).toEqual(plain);

    await expect
      .poll(() => records().flatMap((record) => (record.type === 'transition' && record.guards?.[0]) || []))
      .toMatchObject([
        { outcome: true, reads: [{ path: ['event', 'note', 'id'], value: 1 }] },
        { outcome: false, reads: [{ path: ['context', 'note', 'text'], value: '' }] },
        { outcome: true, reads: [{ value: 2 }] },
        { outcome: true, reads: [{ value: 'abc' }] },
      ]);
    const received = records().filter((record) => record.type === 'receive');
    expect(received.slice(0, 4).map(({ event }) => event.type)).toEqual(['OPEN', 'SAVE', 'OPEN', 'SAVE']);
    expect(received[1]?.sentFrom?.file).toMatch(/app\.(vue|svelte)$/);
    if (showsPayload) expect(received[2]?.event).toMatchObject({ note: { id: 2, text: '', tags: ['draft', 'new'] } });
    expect(JSON.stringify(records())).not.toContain('INSPECTION_FAILED');
  },
);
