import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from 'playwright-core';

const CANDIDATES = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];
const ARGUMENTS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--enable-precise-memory-info',
];

/** Launches the installed browser. */
export function launchBrowser(): Promise<Browser> {
  const executablePath = process.env.CHROMIUM ?? CANDIDATES.find((path) => existsSync(path));
  if (executablePath === undefined)
    throw new Error('Chromium not found; install it (Debian: apt-get install chromium), or set CHROMIUM to its path.');
  return chromium.launch({ executablePath, args: ARGUMENTS });
}

export const newPage = (browser: Browser): Promise<Page> =>
  browser.newPage({ viewport: { width: 1_440, height: 900 } });

/**
 * Starts to count the frames of a page.
 * The returned function stops and returns the frames per second, one value for each second.
 */
export async function watchFrames(page: Page): Promise<() => Promise<readonly number[]>> {
  await page.evaluate(`
    window.frames_ = (function () {
      const seconds = [];
      let count = 0, from = performance.now(), isOver = false;
      requestAnimationFrame(function next(now) {
        count++;
        if (now - from >= 1000) { seconds.push((count * 1000) / (now - from)); count = 0; from = now; }
        if (!isOver) requestAnimationFrame(next);
      });
      return () => { isOver = true; return seconds; };
    })();
  `);
  return () => page.evaluate('window.frames_()') as Promise<readonly number[]>;
}

/** Waits until an element contains a text. */
export async function waitForText(page: Page, selector: string, text: string | RegExp): Promise<void> {
  await page.locator(selector, { hasText: text }).waitFor({ timeout: 180_000 });
}

/** Memory of a page after garbage collection, including array buffers, in MB. */
export async function pageMemoryMb(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize = 0 } = (await session.send('Runtime.getHeapUsage')) as {
    usedSize: number;
    backingStorageSize?: number;
  };
  await session.detach();
  return (usedSize + backingStorageSize) / 1e6;
}
