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
