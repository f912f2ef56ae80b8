/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { recordElements, showView, stopClock, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();

/** Both nodes turn green, then n1 crashes. */
const records: readonly TraceRecord[] = [
  fakeSpawn('n1'),
  fakeSpawn('n2'),
  fakeStep('n1', 'green', 1),
  fakeStep('n2', 'green', 1),
  fakeNote('n2', 'half way'),
  { ...fakeNote('n1', ''), type: 'crash', reason: 'fault' } as TraceRecord,
];

async function opened(context: Parameters<typeof open>[0]) {
  const recording = { records, about: { file: 'run.json', seed: 7 }, verdict: 'Two are green.' };
  const inspector = await startInspector({ recording });
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl());
  const green = (node: string) => page.locator(`.chip[data-node=${node}][data-in="light.green"]`).count();
  const place = () => page.locator('.place').textContent();
  await untilRecordingLoaded(page);
  await expect.poll(place).toMatch(/^6 of 6/);
  await showView(page, 'Charts', 'middle');
  await showView(page, 'Events');
  return { page, complaints, green, place };
}

describe('the page shows a recording', () => {
  it('at its last record initially, with its file name and verdict but no action buttons', async (context) => {
    const { page, complaints, green } = await opened(context);
    await expect.poll(() => green('n2')).toBe(1);
    expect(await page.locator('.top-bar').textContent()).toContain('run.json · seed 7');
    expect(await page.locator('.verdict').textContent()).toBe('Two are green.');
    expect(await page.locator('nav [data-node=n1] .words').textContent()).toBe('crashed');
    expect(await page.getByRole('button', { name: 'Kill n1', exact: true }).count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('at the position chosen with the slider, the step buttons or the event list', async (context) => {
    const { page, green, place } = await opened(context);
    const slider = page.getByRole('slider', { name: 'Position in the recording' });
    await slider.fill('3');
    await expect.poll(() => green('n1')).toBe(1);
    expect(await green('n2')).toBe(0);
    expect(await page.locator('.event.ahead').count()).toBeGreaterThan(0);
    await page.getByRole('button', { name: 'Next record' }).click();
    await expect.poll(() => green('n2')).toBe(1);
    await page.getByRole('button', { name: 'Previous record' }).click();
    await expect.poll(place).toMatch(/^3 of 6/);
    await page.locator('.event.note').click();
    await expect.poll(place).toMatch(/^5 of 6/);
    await page.getByRole('button', { name: 'First record' }).click();
    expect(await page.locator('nav').textContent()).toContain('No nodes yet.');
    await slider.focus();
    await page.keyboard.press('ArrowRight');
    await expect.poll(place).toMatch(/^1 of 6/);
  });

  it('from start to end when Play is pressed', { tags: 'exhaustive' }, async (context) => {
    const { page, place } = await opened(context);
    const places = await recordElements(page.locator('body'), '.place');
    await page.getByRole('button', { name: 'Play' }).click();
    await expect.poll(places).toContainEqual(expect.stringMatching(/^[1-5] of 6/));
    await expect.poll(place).toMatch(/^6 of 6/);
    await page.getByRole('button', { name: 'Play' }).waitFor();
  });

  it('at the position in the URL, and updates the URL when the cursor moves', {
    tags: 'exhaustive',
  }, async (context) => {
    const { page, place } = await opened(context);
    const hash = () => new URL(page.url()).hash;
    const details = () => page.locator('.details').textContent();
    const go = (to: string) => page.evaluate((given) => location.assign(given), to);
    await go('#at=3&record=1');
    await expect.poll(place).toMatch(/^3 of 6/);
    expect(await details()).toContain('#2 on n2');
    // With only `record`, the cursor goes just after that record.
    await go('#record=4');
    await expect.poll(place).toMatch(/^5 of 6/);
    expect(await details()).toContain('half way');
    await page.getByRole('button', { name: 'First record' }).click();
    await expect.poll(hash).toContain('at=0');
    // The end is written to the URL like any other position.
    await page.getByRole('button', { name: 'Last record' }).click();
    await expect.poll(hash).toContain('at=6');
    // A position out of range is clamped, and the URL is updated.
    await go('#at=700&record=700');
    await expect.poll(place).toMatch(/^6 of 6/);
    await expect.poll(() => page.locator('.details').count()).toBe(0);
    await expect.poll(hash).toBe('#view=charts&side=events&at=6');
  });

  it('at the position in a new URL, even if the page was about to overwrite that URL', {
    tags: 'exhaustive',
  }, async (context) => {
    const { page, place } = await opened(context);
    await stopClock(page);
    // The URL changes at once, but `hashchange` fires in a later task. Here it fires after the page's URL update
    // timer.
    await page.getByRole('button', { name: 'First record' }).dispatchEvent('click');
    await page.evaluate(() => history.replaceState(null, '', '#at=3'));
    await page.clock.runFor(1_000);
    await page.evaluate(() => dispatchEvent(new HashChangeEvent('hashchange')));
    await page.clock.resume();
    await expect.poll(place).toMatch(/^3 of 6/);
  });
});
