import type { useBrowser } from '@synod/test-support/browser';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it, type TestContext } from 'vitest';
import { type RunTag, runTags } from '../../algorithms/runs.ts';

const PATIENCE = { timeout: 120_000 };

/** Scrolls to a run, and waits until its chart is drawn. */
async function arriveAt(page: Page, tag: RunTag | undefined): Promise<Locator> {
  const run = page.locator(`#run-${tag?.name}`);
  const drawn = async () => {
    await run.evaluate((figure) => figure.scrollIntoView({ block: 'center' }));
    return run.locator('synod-chart[data-drawn]:not(.waits) .state.active').count();
  };
  await expect.poll(drawn, PATIENCE).toBeGreaterThan(0);
  return run;
}

const button = (run: Locator, name: string) => run.getByRole('button', { name, exact: true });
const placeOf = async (run: Locator) => Number(await run.getByRole('slider').inputValue());
const lineOf = (run: Locator) => run.locator('.run-narrator').textContent();

/** The smallest text of the charts of a run, in pixels on the screen. */
const smallestText = (run: Locator): Promise<number> =>
  run
    .locator('synod-chart text')
    .evaluateAll((all: SVGTextElement[]) =>
      Math.min(
        ...all.map((text) => Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0)),
      ),
    );

/** The tests of the protocols' pages that play runs, on the site that is served at `url()`. */
export function algorithmPageTests(open: ReturnType<typeof useBrowser>, url: () => string): void {
  const tags = runTags();
  const visit = async (context: TestContext, protocol: string, theme: 'light' | 'dark' = 'light') => {
    const watched = await open(context, `${url()}protocols/${protocol}.html`, theme);
    watched.page.setDefaultTimeout(PATIENCE.timeout);
    return watched;
  };

  describe('the algorithm pages', () => {
    it.for([...new Set(tags.map(({ protocol }) => protocol))])(
      '%s plays a run, and steps through a counterexample',
      async (protocol, context) => {
        const { page, complaints } = await visit(context, protocol);
        const own = tags.filter((tag) => tag.protocol === protocol);
        // A page may have only runs that go well, or only counterexamples.
        const sound = own.find(({ violates }) => !violates);
        if (sound) {
          const living = await arriveAt(page, sound);
          await button(living, 'Play').click();
          await expect.poll(() => placeOf(living), PATIENCE).toBeGreaterThan(1);
          await expect.poll(() => smallestText(living), PATIENCE).toBeGreaterThanOrEqual(11);
        }

        const tag = own.find(({ violates }) => violates);
        if (tag) {
          const broken = await arriveAt(page, tag);
          await button(broken, 'Step').click();
          await expect.poll(() => placeOf(broken), PATIENCE).toBe(1);
          await button(broken, 'Why').click();
          await expect.poll(() => lineOf(broken), PATIENCE).toMatch(new RegExp(`${tag.violates} is violated\\. .{10}`));
        }
        expect([await page.locator('.run').getByRole('alert').allTextContents(), complaints]).toEqual([[], []]);
      },
    );

    it('a run loads when it is reached, fits a phone, follows the theme, and obeys the keyboard', async (context) => {
      const { page, complaints } = await visit(context, 'rpc', 'dark');
      await page.setViewportSize({ width: 390, height: 800 });
      const first = await arriveAt(
        page,
        tags.find(({ name }) => name === 'call'),
      );
      expect(await page.locator('#run-call-binding .run-waiting').count()).toBe(1);
      // Click twice in one task, so that playback cannot advance in between.
      await button(first, 'Play').evaluate((play: HTMLElement) => {
        play.click();
        play.click();
      });
      expect([await placeOf(first), await button(first, 'Play').count()]).toEqual([1, 1]);

      await page.goto(`${url()}protocols/three-phase-commit.html`);
      const run = await arriveAt(
        page,
        tags.find(({ name }) => name === '3pc-partition'),
      );
      await run.getByRole('slider').press('End');
      const lit = () => run.locator('synod-chart:not(.waits) .leaf.active').allTextContents();
      await expect.poll(lit, PATIENCE).toEqual([expect.stringContaining('abort')]);
      await button(run, 'c commit').press('Enter');
      await expect.poll(lit, PATIENCE).toEqual([expect.stringContaining('commit')]);
      const cursor = () =>
        run.locator('synod-spacetime').evaluate((diagram) => Reflect.get(diagram, 'cursor') as number);
      const end = await cursor();
      await run.getByRole('slider').press('Home');
      await expect.poll(cursor, PATIENCE).toBeLessThan(end);

      expect(await run.locator('.synod').first().getAttribute('data-theme')).toBe('dark');
      await expect.poll(() => smallestText(run), PATIENCE).toBeGreaterThanOrEqual(11);
      await expect
        .poll(() => page.locator('html').evaluate((html) => html.scrollWidth), PATIENCE)
        .toBeLessThanOrEqual(390);
      expect(complaints).toEqual([]);
    });
  });
}
