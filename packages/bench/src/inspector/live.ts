import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { startInspector } from '@synod/inspector';
import { launchBrowser, newPage, pageMemoryMb, waitForText, watchFrames } from './browser.ts';

const PROCESS = fileURLToPath(new URL('./load-process.js', import.meta.url));

export interface LiveViewLoad {
  readonly nodes: number;
  readonly perSecond: number;
  readonly seconds: number;
}

export interface LiveViewResult extends LiveViewLoad {
  /** Number of records sent, shown by the page, and reported to the page as skipped. */
  readonly made: number;
  readonly received: number;
  readonly skipped: number;
  /** Frames per second: median and minimum. */
  readonly frames: { readonly median: number; readonly least: number };
  /** Memory of the page after each third of the time, in MB. */
  readonly memory: readonly number[];
}

/** Many nodes publish records, and one page shows them. */
export async function measureLiveView({ nodes, perSecond, seconds }: LiveViewLoad): Promise<LiveViewResult> {
  const inspector = await startInspector();
  const browser = await launchBrowser();
  try {
    const page = await newPage(browser);
    await page.goto(inspector.newUrl());
    const args = [PROCESS, inspector.publishUrl, inspector.publisherToken, nodes, perSecond, seconds].map(String);
    const load = promisify(execFile)(process.execPath, args);
    // Wait until all charts are drawn: that happens only once and must not count.
    await waitForText(page, '.status-bar', `${nodes} of ${nodes} nodes up`);
    const drawn: number[] = [];
    const memory: number[] = [];
    for (let third = 0; third < 3; third++) {
      const frames = await watchFrames(page);
      await new Promise((resolve) => setTimeout(resolve, (seconds * 900) / 3));
      drawn.push(...(await frames()));
      // This triggers garbage collection, which blocks the page; the frame counter is stopped by now.
      memory.push(await pageMemoryMb(page));
    }
    drawn.sort((a, b) => a - b);
    const made = Number((await load).stdout);
    const status = async (pattern: RegExp): Promise<number> => {
      const text = (await page.locator('.status-bar').textContent()) ?? '';
      return Number((pattern.exec(text)?.[1] ?? '0').replaceAll(',', ''));
    };
    // Wait for the last records. Each node adds one record when it connects and one when it disconnects.
    await waitForText(page, '.status-bar', new RegExp(`\\D0 of ${nodes} nodes up`));
    return {
      nodes,
      perSecond,
      seconds,
      made,
      received: (await status(/([\d,]+) records/)) - 2 * nodes,
      skipped: await status(/([\d,]+) records skipped/),
      frames: { median: drawn[Math.floor(drawn.length / 2)] ?? 0, least: drawn[0] ?? 0 },
      memory,
    };
  } finally {
    await browser.close();
    await inspector.stop();
  }
}
