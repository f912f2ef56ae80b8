/** @module-tag exhaustive */

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TraceRecord } from '@synod/protocol';
import { savePicture, showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { connectPublisher, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { startInspector } from '../src/index.ts';
import { standalonePage } from '../src/server/standalone.ts';

const open = useBrowser();
const hostile = '</script><script>document.title="taken"</script><!-- -->';
const records: readonly TraceRecord[] = [fakeSpawn('n1'), fakeStep('n1', 'green', 1), fakeNote('n1', hostile)];

async function folder(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'synod-page-'));
  onTestFinished(() => rm(path, { recursive: true }));
  return path;
}

/** Opens a saved file directly, without a server. */
async function opened(context: TestContext, path: string) {
  const { page, complaints } = await open(context, pathToFileURL(path).href);
  await untilRecordingLoaded(page);
  await expect.poll(() => page.locator('.place').textContent()).toMatch(/^\d of \d/);
  await showView(page, 'Charts', 'middle');
  await page.locator('.large[data-node=n1] [data-state="light.green"].active').waitFor();
  expect(await page.title()).toBe('Synod inspector');
  expect(complaints).toEqual([]);
  return { page, complaints };
}

/** Saves the page with its button. */
async function saved(from: Page, name: string): Promise<string> {
  const downloading = from.waitForEvent('download');
  await from.getByRole('button', { name: 'Save page' }).click();
  const path = join(await folder(), name);
  await (await downloading).saveAs(path);
  return path;
}

it('the page and a recording can be saved as one file that needs no server', async (context) => {
  const html = await standalonePage({ records, about: { file: 'run.json', seed: 7 }, verdict: 'Two are green.' });
  expect(html).not.toMatch(/unsafe-inline|https?:\/\/(?!www\.w3\.org)[^"'`\s]*\.(js|css)/);
  const path = join(await folder(), 'run.html');
  await writeFile(path, html);
  const { page, complaints } = await opened(context, path);
  expect(await page.locator('.top-bar').textContent()).toContain('run.json · seed 7');
  expect(await page.locator('.verdict').textContent()).toBe('Two are green.');
  await showView(page, 'Events');
  expect(await page.locator('.event.note .event-text').textContent()).toBe(hostile);
  const picture = page.waitForEvent('download');
  await savePicture(page, 'Events', 'png');
  expect((await readFile(await (await picture).path())).subarray(1, 4).toString()).toBe('PNG');
  expect(complaints).toEqual([]);
});

it('a saved file has the verdicts of its run, and so has a file saved from it', async (context) => {
  const properties = [
    { name: 'OneGreen', kind: 'always', verdict: 'violated', message: 'Two are green.', at: [1, 2] },
  ] as const;
  const path = join(await folder(), 'run.html');
  await writeFile(path, await standalonePage({ records, about: {}, verdicts: { properties } }));
  const verdicts = (page: Page) => page.locator('.verdicts-view').textContent();
  const { page } = await opened(context, path);
  await showView(page, 'Verdicts', 'middle');
  await expect.poll(() => verdicts(page)).toContain('OneGreen');
  const again = (await opened(context, await saved(page, 'again.html'))).page;
  await showView(again, 'Verdicts', 'middle');
  await expect.poll(() => verdicts(again)).toContain('OneGreen');
});

it('a live run can be saved, and the saved file can be saved again', async (context) => {
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  const { send } = await connectPublisher(inspector, 'n1');
  send(...records);
  const { page, complaints } = await open(context, inspector.newUrl());
  await page.locator('.large[data-node=n1] [data-state="light.green"].active').waitFor();
  const first = await saved(page, 'first.html');
  expect(complaints).toEqual([]);
  const second = await saved((await opened(context, first)).page, 'second.html');
  await opened(context, second);
  const script = async (path: string) =>
    (await readFile(path, 'utf8')).match(/<script type="module">.*?<\/script>/s)?.[0];
  expect(await script(second)).toBe(await script(first));
});
