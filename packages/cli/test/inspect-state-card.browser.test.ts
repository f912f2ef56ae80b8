/** @module-tag exhaustive */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { useBrowser } from '@synod/test-support/browser';
import { startCommand } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const open = useBrowser();
const CLAIM = `import { createMachine } from 'xstate';
export const claim = createMachine({ id: 'claim', initial: 'draft', context: { isManager: false }, on: { NOTE: '.sent' }, states: {
  draft: { on: { SEND: 'sent' } },
  sent: { on: { ASSESS: { target: 'review', guard: ({ event }) => event.cents > 1000 } } },
  review: {
    on: { APPROVE: { target: 'approved', guard: ({ context }) => context.isManager } } },
  approved: { on: { NOTE: { actions: 'note' } } },
} });`;

it('goes to a state from its card, and links to the source', async (context) => {
  const folder = appFolder({ 'claim.mjs': CLAIM });
  const [url] = await startCommand(['inspect', 'claim.mjs'], undefined, folder).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  const shows = (selector: string, text: RegExp) =>
    expect.poll(async () => (await page.locator(selector).allTextContents()).join(), { timeout: 60_000 }).toMatch(text);
  const state = (name: string) => page.locator(`.state[data-state="claim.${name}"]`);

  await shows('.machine-headline', /is in draft/);
  await state('review').click();
  await shows(
    '.state-card',
    /claim.mjs:5.*Go here: 2 steps.*ASSESS.*from sentclaim.mjs:4.*APPROVE.*claim.mjs:6.*its parents.*NOTE/,
  );
  await page.keyboard.press('Enter');
  await shows('.machine-headline', /is in review/);
  await shows('.state:focus', /review/);

  await state('draft').press('Enter');
  await shows('.state-card', /Go here: 0 stepsThis restarts the machine/);
  await page.keyboard.press('Enter');
  await shows('.machine-headline', /is in draft/);
  await page.getByRole('button', { name: 'Undo' }).click();
  await shows('.machine-headline', /is in review/);

  await page.locator('.row', { hasText: 'APPROVE' }).hover();
  await shows('.transition-note a', /claim.mjs:6/);
  await state('approved').locator('.row').click();
  await shows('.state-card', /No run is known.*APPROVE.*isManager.*Its guard was false/);
  expect(await page.locator('.state-card').textContent(), 'the state overrides NOTE').not.toContain('its parents');
  writeFileSync(join(folder, 'claim.mjs'), `\n${CLAIM.replace('false', 'true')}`);
  await shows('.state-card', /claim.mjs:8.*Go here: 1 step/);
  await page.keyboard.press('Escape');
  await shows('.state-card', /^$/);
  expect(complaints).toEqual([]);
});

const SCREEN = `import { createMachine, fromCallback } from 'xstate';
export const screen = createMachine({ id: 'screen', initial: 'on', states: {
  on: { initial: 'awake', invoke: { id: 'power', src: fromCallback(() => {}), onError: 'broken' }, states: {
    awake: { description: 'The <b>light</b> is on.', after: { 5000: 'dim' }, on: {
      KEY: { target: 'awake', reenter: true }, MOVE: 'awake',
      SET: { target: 'dim', guard: ({ event }) => event.level < 3 } } },
    dim: { on: { WAKE: 'awake' } } } },
  broken: {},
} });`;

it('has short names, opens an editor on request, and explains a state as the check does', async (context) => {
  const folder = appFolder({ 'screen.mjs': SCREEN });
  const [url] = await startCommand(['inspect', 'screen.mjs'], undefined, folder).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  const shows = (selector: string, text: RegExp) =>
    expect.poll(async () => (await page.locator(selector).allTextContents()).join(), { timeout: 60_000 }).toMatch(text);
  const step = (name: string) => page.getByRole('form', { name, exact: true });
  const openCard = (id: string) => page.locator(`.state[data-state="screen.${id}"]`).press('Enter');

  await shows('.machine-headline h2', /^screen is in awake.$/);
  expect(await page.locator('.machine-headline h2').getAttribute('title')).toBe('on.awake');
  expect(await step('after 5 s').getByTitle('leads to on.dim').textContent()).toBe('leads to dim');
  expect(await page.locator('textarea').count()).toBe(0);
  expect(await step('KEY').getByText('Edit').count()).toBe(0);
  await step('SET').getByText('Edit').click();
  expect(await page.getByLabel('Value for SET').inputValue()).toContain('level');
  expect((await page.locator('.machine-run').boundingBox())?.height).toBeLessThan(45);

  await shows('.machine-check', /\d situations.*broken can be reached.*leaves out the step “power fails”/);
  await openCard('on.awake');
  await shows('.state-card', /The <b>light<.b> is on.*Ways inWAKE from dim/);
  await shows('[aria-label="Leaves the state and enters it again"]', /^KEY.*restarts its timers and invoked actors/);
  await shows('[aria-label="Stays in the state"]', /^MOVE[^K]*$/);
  await page.keyboard.press('Escape');
  await openCard('broken');
  await shows('.state-card', /Go here: 1 step.*The check did not reach this state/);
  expect(complaints).toEqual([]);
});
