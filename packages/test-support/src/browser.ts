import { existsSync } from 'node:fs';
import { type Browser, type ConsoleMessage, chromium, type Locator, type Page } from 'playwright-core';
import { beforeAll, expect, type TestContext, vi } from 'vitest';

/** The headless shell is Chromium without its own user interface, and needs less CPU time. */
const CANDIDATES = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
];
const ARGUMENTS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/**
 * The timeout of any page operation, long enough for a busy machine. It is the default for Playwright's waits, and
 * equals that of `expect.poll` in vitest.config.ts.
 */
export const PAGE_TIMEOUT_MS = 60_000;

/** A page whose browser errors fail the test. */
export interface WatchedPage {
  readonly page: Page;
  /** Errors of scripts, of the content security policy, and requests that would have left the machine. */
  readonly complaints: readonly string[];
}

export const executablePath = process.env.CHROMIUM ?? CANDIDATES.find((path) => existsSync(path));
/** How to launch Chromium. `executablePath` is undefined if it is not installed. */
export const CHROMIUM_OPTIONS = { executablePath, args: ARGUMENTS };
/** The browser, shared by the test files of one process. Playwright closes it when the process ends. */
let browser: Browser | undefined;
/** A page that no test uses currently. */
let idle: Page | undefined;
/** Pages with Playwright's fake clock. The clock cannot be removed, so these pages are not reused. */
const clocked = new WeakSet<Page>();

/**
 * Provides Chromium to a test file. If it is not installed, the tests are skipped with a warning, or fail with
 * `CI=true`.
 */
export function useBrowser() {
  beforeAll(async () => {
    if (executablePath === undefined) {
      process.stderr.write(
        `\n*** NO CHROMIUM: the browser tests are SKIPPED. Install it (Debian: apt-get install chromium-headless-shell), or name one in CHROMIUM.\n\n`,
      );
      expect(process.env.CI, 'with CI=true a missing browser is a failure').not.toBe('true');
      return;
    }
    if (!browser?.isConnected()) {
      browser = await chromium.launch({ executablePath, args: ARGUMENTS });
      idle = undefined;
    }
  });

  /** Opens a URL with clean browser state, and blocks requests to other hosts. */
  return async (context: TestContext, url: string, colorScheme: 'light' | 'dark' = 'dark'): Promise<WatchedPage> => {
    if (!browser) return context.skip('there is no Chromium on this machine');
    const page = idle ?? (await newPage(browser));
    idle = undefined;
    const profile = page.context();
    profile.setDefaultTimeout(PAGE_TIMEOUT_MS);
    const complaints: string[] = [];
    const onConsole = (message: ConsoleMessage) =>
      void (['error', 'warning'].includes(message.type()) && complaints.push(message.text()));
    const onError = (error: Error) => void complaints.push(error.message);
    page.on('console', onConsole).on('pageerror', onError);
    context.onTestFinished(async ({ task }) => {
      page.off('console', onConsole).off('pageerror', onError);
      if (task.result?.state === 'fail' || idle || page.isClosed() || clocked.has(page)) return profile.close();
      await forget(page);
      idle = page;
    });
    await page.setViewportSize({ width: 1680, height: 950 });
    await page.emulateMedia({ colorScheme, reducedMotion: null });
    await profile.route(
      (target) => target.hostname !== new URL(url).hostname,
      (route) => {
        complaints.push(`a request to ${route.request().url()}`);
        return route.abort();
      },
    );
    await page.goto(url);
    return { page, complaints };
  };
}

/** Opens a page whose charts show their details, whatever their size. A test of the outline overwrites that choice. */
async function newPage(from: Browser): Promise<Page> {
  const profile = await from.newContext();
  // An empty page has no storage.
  await profile.addInitScript("try { sessionStorage['synod-chart-view'] ??= 'details'; } catch {}");
  return profile.newPage();
}

/** Resets a page for reuse, because opening a new one takes Chromium a second. */
async function forget(page: Page): Promise<void> {
  const profile = page.context();
  for (const other of profile.pages()) if (other !== page) await other.close();
  // A file or an empty page has no storage.
  await page.evaluate('localStorage.clear(); sessionStorage.clear()').catch(() => {});
  // Move the pointer away, or it would hover over something in the next page.
  await page.mouse.move(0, 0);
  await page.goto('about:blank');
  await profile.clearCookies();
  await profile.unrouteAll();
}

/**
 * Records the text or an attribute of each element that matches `selector` within `host`, and returns a function that
 * reads the record.
 * Polling would miss short-lived values.
 */
export async function recordElements(host: Locator, selector: string, attribute?: string) {
  const notes = await host.evaluateHandle(
    (element, { selector, attribute }) => {
      const root = element.shadowRoot ?? element;
      const seen = new Set<string | null>();
      new MutationObserver(() => {
        for (const each of root.querySelectorAll(selector))
          seen.add(attribute ? each.getAttribute(attribute) : each.textContent);
      }).observe(root, { subtree: true, childList: true, attributes: true, characterData: true });
      return seen;
    },
    { selector, attribute },
  );
  return () => notes.evaluate((seen) => [...seen]);
}

/** Stops the timers and frames of a page, until `page.clock` runs them. */
export async function stopClock(page: Page): Promise<void> {
  clocked.add(page);
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 3_600_000);
}

/**
 * Waits until the page has loaded the whole recording. Before that, tabs may change and diagrams are not zoomed to
 * fit.
 */
export const untilRecordingLoaded = (page: Page): Promise<void> =>
  page.locator('.timeline[aria-label=Recording][aria-busy=false]').waitFor();

type PaneName = 'side' | 'middle';

/** The tabs of a pane, followed by the items of its menu. */
export const viewChoices = (page: Page, pane: PaneName): Locator =>
  page.locator(`.pane.${pane} .view-choice button:not(.menu-button)`);

/** Chooses a view of a pane, by its tab or from the menu. */
export async function showView(page: Page, title: string, pane: PaneName = 'side'): Promise<void> {
  const choice = viewChoices(page, pane).and(page.getByText(title, { exact: true }));
  await choice.waitFor({ state: 'attached' });
  // While a run loads, a view can move from a tab into the menu.
  await vi.waitFor(async () => {
    if (!(await choice.isVisible())) await page.locator(`.pane.${pane} .view-choice .menu-button`).click();
    await choice.click({ timeout: PAGE_TIMEOUT_MS / 4 });
  }, PAGE_TIMEOUT_MS);
  await choice.and(page.locator('[aria-selected=true]')).waitFor();
}

/** Shows optional parts of a running app's page, once the app has connected. */
export async function showAppParts(page: Page, ...parts: readonly ('Timeline' | 'More tools')[]): Promise<void> {
  for (const name of parts) await page.getByRole('button', { name, exact: true, pressed: false }).click();
}

/** Saves the picture of a view, through the user interface. */
export async function savePicture(page: Page, title: string, type: 'svg' | 'png'): Promise<void> {
  await page.getByRole('button', { name: `Save image of ${title}`, exact: true }).click();
  await page.getByRole('button', { name: `as ${type.toUpperCase()}` }).click();
}
