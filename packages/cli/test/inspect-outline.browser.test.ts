/** @module-tag exhaustive */

import { appFolder } from '@synod/test-support/app-folder';
import { useBrowser } from '@synod/test-support/browser';
import { startCommand } from '@synod/test-support/command/synod';
import { expect, it, type TestContext } from 'vitest';

const open = useBrowser();

async function openChain(context: TestContext, length: number) {
  const steps = Array.from({ length }, (_, at) => `step${at}: { on: { NEXT${at}: 'step${at + 1}' } }`);
  const source = `import { createMachine } from 'xstate';
export const m = createMachine({ id: 'm', initial: 'step0', states: { ${steps}, step${length}: { type: 'final' } } });`;
  const [url] = await startCommand(['inspect', 'm.mjs'], undefined, appFolder({ 'm.mjs': source })).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  await page.evaluate("sessionStorage.setItem('synod-chart-view', 'none')");
  await page.reload();
  await page.locator('.state.active').first().waitFor();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const shows = (selector: string, text: RegExp) =>
    expect.poll(async () => (await page.locator(selector).allTextContents()).join(), { timeout: 60_000 }).toMatch(text);
  return { page, complaints, press, shows };
}

const VIEW = '.map-views [aria-pressed="true"]';

it('opens with the details if they can be read whole', async (context) => {
  const { shows } = await openChain(context, 2);
  await shows(VIEW, /Details/);
});

it('opens a large chart with the outline, which plays the machine and leads to the details', async (context) => {
  const { page, complaints, press, shows } = await openChain(context, 20);
  const state = (at: number) => page.locator(`.state[data-state="m.step${at}"]`);
  await shows(VIEW, /Outline/);
  expect(await page.locator('.map-area.whole').count()).toBe(1);
  const place = await state(9).boundingBox();

  await page.locator('.row[role="button"]').click();
  await shows('.leaf.active', /step1/);
  await state(5).click();
  await page.getByRole('button', { name: /Go here: \d/ }).click();
  await shows('.leaf.active', /step5/);
  expect(await state(9).boundingBox()).toEqual(place);

  await page.locator('.label', { hasText: 'NEXT17' }).click();
  await shows(VIEW, /Details/);
  await shows('.row:focus', /NEXT17/);
  await shows('.leaf.active', /step5/);
  const detailed = await state(17).boundingBox();

  await press('Outline');
  await shows(VIEW, /Outline/);
  expect(await state(9).boundingBox()).toEqual(place);
  await press('Details');
  await shows(VIEW, /Details/);
  expect(await state(17).boundingBox()).toEqual(detailed);

  await press('Outline');
  await shows(VIEW, /Outline/);
  await state(12).click();
  await press('Show details');
  await shows(VIEW, /Details/);
  await shows('.state:focus', /step12/);
  expect(complaints).toEqual([]);
});

it('keeps a long outline whole when the window shrinks', async (context) => {
  const { page, shows } = await openChain(context, 60);
  await shows(VIEW, /Outline/);
  await page.setViewportSize({ width: 700, height: 500 });
  const countOutside = () =>
    page.locator('.map-area').evaluate((area) => {
      const pane = area.getBoundingClientRect();
      const boxes = [...area.querySelectorAll('.state.leaf')].map((state) => state.getBoundingClientRect());
      return boxes.filter(
        ({ left, right, top, bottom }) =>
          left < pane.left || right > pane.right || top < pane.top || bottom > pane.bottom,
      ).length;
    });
  await expect.poll(countOutside).toBe(0);
});
