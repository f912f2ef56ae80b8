/** @module-tag exhaustive */

import type { TraceRecord } from '@synod/protocol';
import { expectAccessible } from '@synod/test-support/axe';
import { showView, untilRecordingLoaded, useBrowser, viewChoices } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished, type TestContext } from 'vitest';
import { startInspector } from '../src/index.ts';
import type { Recording } from '../src/server/recording.ts';
import { traces } from './export/traces.ts';
import { lab } from './support/labs.ts';

const open = useBrowser();

const records = (traces.raft as readonly TraceRecord[]).slice(0, 900);
const LONG = 'clients are answered, and every server has applied what was committed when the faults ended';
const recording: Recording = {
  records,
  about: { file: 'a-run-with-a-rather-long-name.json', simulation: 'store', mutant: 'forgets-to-step-down', seed: 1 },
  verdict: `${LONG}: this did not come true within 10000 ms of the healing of all faults.`,
  verdicts: {
    properties: [
      { name: LONG, kind: 'always', source: 'figure 3, §5.2', verdict: 'violated', message: 'No.', at: [400, 412] },
      { name: 'Election Safety', kind: 'always', verdict: 'holds', changes: [[20, true]] },
    ],
    steps: [
      {
        records: [380, 400],
        action: 'deliver',
        node: 'n1',
        text: `raft@n1 receives AppendEntries{${LONG}} from raft@n2`,
      },
      { records: [400, 412], action: 'crash', node: 'n2', text: 'n2 crashes' },
    ],
    history: {
      verdict: 'yes',
      omitted: 0,
      operations: [
        { client: 'c1', input: 'put x', outcome: 'returned', invokedAt: 0, returnedAt: 60, records: [0, 1], key: 'x' },
      ],
    },
  },
};

/** Opens a run with a violation and a lab, so that as many views as possible are available. */
async function opened(context: TestContext, theme: 'light' | 'dark' = 'dark', [width, height] = [1680, 950]) {
  const inspector = await startInspector({ recording, lab: lab(records, LONG.repeat(2)) });
  onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl(), theme);
  await page.setViewportSize({ width, height });
  await page.getByRole('tab', { name: 'Lab' }).first().waitFor();
  await untilRecordingLoaded(page);
  return page;
}

const show = (page: Page, title: string) => showView(page, title, 'middle');

describe('accessibility', () => {
  it.for(few(['dark', 'light'] as const))(
    'axe finds no problem in a view (%s)',
    // Axe takes seconds per view, and much longer when other tests run in parallel.
    { timeout: 300_000 },
    async (theme, context) => {
      const page = await opened(context, theme);
      for (const title of few(await viewChoices(page, 'middle').allTextContents(), 3)) {
        await show(page, title);
        await expectAccessible(page, title);
      }
      await show(page, 'Charts');
      await page.locator('nav [data-node=n1] .node-name').click();
      await page.locator('.large .chart svg').waitFor();
      await expectAccessible(page, 'a large chart');
    },
  );

  it('the topology diagram has a single Tab stop, on its first node', async (context) => {
    const page = await opened(context);
    await show(page, 'Topology');
    const nodes = page.locator('.topology-node');
    await nodes.first().waitFor();
    const order = await nodes.evaluateAll((all) => all.map((each) => (each as SVGElement).tabIndex));
    expect(order).toEqual([0, ...order.slice(1).map(() => -1)]);
  });
});

describe('in a small window', () => {
  it.for(
    few([
      [1000, 700],
      [1280, 800],
      [1680, 950],
    ] as const),
  )('the tabs of a pane stay on one line, with the selected one visible (%d × %d)', async (size, context) => {
    const page = await opened(context, 'dark', [...size]);
    for (const pane of ['.pane.side', '.pane.middle']) {
      const tabs = page.locator(`${pane} [role=tab]`);
      const last = tabs.last();
      await last.click();
      const boxes = await Promise.all(
        [tabs.first(), last, page.locator(`${pane} .pane-head .save-picture`)].map((each) => each.boundingBox()),
      );
      const middles = boxes.map((box) => (box?.y ?? 0) + (box?.height ?? 0) / 2);
      for (const each of middles) expect(Math.abs(each - (middles[0] as number)), pane).toBeLessThan(3);
      const frame = await page.locator(`${pane} .tabs`).boundingBox();
      const box = await last.boundingBox();
      expect((box?.x ?? 0) + (box?.width ?? 0)).toBeLessThanOrEqual((frame?.x ?? 0) + (frame?.width ?? 0) + 1);
      expect((frame?.x ?? 0) + (frame?.width ?? 0)).toBeLessThanOrEqual((boxes[2]?.x ?? 0) + 1);
    }
  });

  it('all tabs are visible at 1280 and 1440 pixels', { tags: 'exhaustive' }, async (context) => {
    const page = await opened(context);
    for (const width of [1280, 1440]) {
      await page.setViewportSize({ width, height: 800 });
      const hidden = await page
        .locator('.tabs')
        .evaluateAll((all) => all.map((each) => each.scrollWidth - each.clientWidth));
      expect(hidden, `${width}`).toEqual([0, 0]);
    }
  });

  it.for(
    few([
      [420, 238],
      [1680, 950],
    ] as const),
  )('the verdicts, the lab and the top bar are not cut off (%d × %d)', async (size, context) => {
    const page = await opened(context, 'light', [...size]);
    const cut = () =>
      page.evaluate(() =>
        [...document.querySelectorAll('.verdicts-view *:not(svg *), .lab-view *:not(svg *), .top-bar *')].flatMap(
          (part) => {
            const box = part.getBoundingClientRect();
            const frame = part.closest('.verdicts-view, .lab-view, .top-bar') as Element;
            const edge = frame.getBoundingClientRect().right + 1;
            return box.right > edge ? [`${part.className}: ${part.textContent}`] : [];
          },
        ),
      );
    for (const [title, there] of [
      ['Verdicts', '.property'],
      ['Lab', '.choice'],
    ] as const) {
      await show(page, title);
      await page.locator(there).first().waitFor();
      await expect.poll(cut, { message: title }).toEqual([]);
    }
    // One line high, like the buttons beside it.
    const heights = await Promise.all(
      ['.open-file', '.top-bar button[aria-label="Keyboard shortcuts"]'].map(
        async (each) => (await page.locator(each).boundingBox())?.height,
      ),
    );
    expect(heights[0]).toBeLessThan((heights[1] ?? 0) + 4);
  });
});
