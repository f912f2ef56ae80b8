/** @module-tag exhaustive */

import { showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { fakeSpawn } from '@synod/test-support/inspector';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';
import { raftCluster } from './support/raft-cluster.ts';
import { longRun, runOf } from './support/runs.ts';

const open = useBrowser();
const NODES = ['n1', 'n2', 'n3'];
/** The links that are cut while n1 is alone. They are drawn whether or not anything was sent over them. */
const AROUND_N1 = ['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1'];

async function topology(page: Page) {
  await showView(page, 'Topology', 'middle');
  const node = (name: string) => page.locator(`.topology-node[data-node=${name}]`);
  for (const name of NODES) await node(name).waitFor();
  await page.locator('.links tbody tr').nth(3).waitFor();
  const link = (from: string, to: string) => page.locator(`.topology-link[data-link="${from}>${to}"]`);
  const parted = async () => page.locator('.parted .group').allTextContents();
  const words = async () =>
    Promise.all(NODES.map(async (name) => (await node(name).locator('.state-label').first().textContent()) ?? ''));
  const cut = () =>
    page.locator('.topology-link.cut').evaluateAll((all) => all.map((each) => each.getAttribute('data-link')).sort());
  return { node, link, parted, words, cut };
}

/** The middle of a curve, on the screen. */
function middleOf(element: Element): [x: number, y: number] {
  const path = element as SVGPathElement;
  const { x, y } = path.getPointAtLength(path.getTotalLength() / 2);
  const frame = path.ownerSVGElement?.getBoundingClientRect();
  return [x + (frame?.left ?? 0), y + (frame?.top ?? 0)];
}

describe('the topology of a real cluster', () => {
  it('shows states and traffic; a partition drawn by mouse loses messages until it is healed', async (context) => {
    const { inspector, lost } = await raftCluster(NODES);
    const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
    const { node, parted, words, cut } = await topology(page);
    await expect.poll(async () => (await words()).sort()).toEqual(['follower', 'follower', 'leader']);
    // Look the leader up each time, since CPU load can cause a new election at any moment.
    const leader = async () => NODES[(await words()).indexOf('leader')];
    await expect
      .poll(async () => page.locator('.links tbody tr', { hasText: `${await leader()} →` }).count())
      .toBeGreaterThan(1);
    expect(await node('n1').locator('.node-badge').textContent()).toMatch(/^term \d+$/);
    await page.waitForFunction(() => document.querySelector('.flights circle')?.getAnimations().length === 1);

    await page.getByRole('button', { name: 'Draw partition' }).click();
    const first = await node('n1').locator('.disc').boundingBox();
    const frame = await page.locator('.diagram').boundingBox();
    if (!first || !frame) throw new Error('the drawing has no place');
    const y = first.y + first.height + 30;
    await page.mouse.move(frame.x + 5, y);
    await page.mouse.down();
    await page.mouse.move(frame.x + frame.width - 5, y, { steps: 4 });
    // The groups are previewed before the partition is applied.
    const letters = () => Promise.all(NODES.map((name) => node(name).locator('.letter').textContent()));
    expect(new Set((await letters()).slice(1)).size).toBe(1);
    expect((await letters())[0]).not.toBe((await letters())[1]);
    expect(NODES.map(lost)).toEqual([0, 0, 0]);
    await page.mouse.up();
    await expect.poll(async () => (await parted()).map((text) => text.slice(2)).sort()).toEqual(['n1', 'n2, n3']);
    await expect.poll(() => lost('n1')).toBeGreaterThan(0);
    expect(await page.getByRole('button', { name: 'Draw partition' }).getAttribute('aria-pressed')).toBe('false');
    await expect.poll(cut).toEqual(AROUND_N1);

    await page.getByRole('button', { name: 'Heal', exact: true }).click();
    await expect.poll(parted).toEqual([]);
    await expect.poll(async () => (await words()).filter((word) => word === 'leader').length).toBe(1);

    // In the past, the partition is shown but cannot be healed.
    await page.keyboard.press('Home');
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^0 of/);
    const side = page.locator('.pane.side');
    await showView(page, 'Events');
    await side.getByRole('combobox', { name: 'Filter' }).fill('type:fault partition');
    await side.locator('.event.fault[aria-posinset="1"]').click();
    await expect.poll(cut).toEqual(AROUND_N1);
    expect((await parted()).map((text) => text.slice(2)).sort()).toEqual(['n1', 'n2, n3']);
    expect(await page.getByRole('button', { name: 'Heal', exact: true }).count()).toBe(0);
    await page.getByRole('button', { name: 'Go live' }).click();
    await expect.poll(parted).toEqual([]);
    expect(complaints).toEqual([]);
  });

  it('clicking a link opens its statistics and a form that adds a removable fault', async (context) => {
    const { inspector, lost, notes, keepBusy } = await raftCluster(NODES);
    await keepBusy('n1', 'n2');
    const { page, complaints } = await open(context, inspector.newUrl({ faults: true }), 'light');
    const { link } = await topology(page);
    const [x, y] = await link('n1', 'n2').locator('.stroke').evaluate(middleOf);
    await page.mouse.click(x, y);
    const form = page.getByRole('region', { name: 'Link n1 to n2' });
    await form.getByLabel('Drop').fill('100');
    await form.getByLabel('Delay').fill('5');
    await form.getByRole('button', { name: 'Apply to link' }).click();
    await expect.poll(() => lost('n1')).toBeGreaterThan(2);
    const ending = page.getByRole('button', { name: 'Remove drop 100 % from n1 to n2' });
    await ending.click();
    await ending.waitFor({ state: 'detached' });
    await expect.poll(() => notes('n1', 'DELAYED') + notes('n2', 'DELAYED')).toBeGreaterThan(0);
    await page.getByRole('button', { name: 'Clear all', exact: true }).click();
    await expect.poll(() => page.locator('.tools .laid').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('everything works by keyboard', async (context) => {
    const { inspector, lost, notes } = await raftCluster(NODES);
    const { page } = await open(context, inspector.newUrl({ faults: true }));
    const { node, parted } = await topology(page);
    await page.getByRole('button', { name: 'Draw partition' }).focus();
    await page.keyboard.press('Enter');
    await node('n1').focus();
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('Space');
    await expect
      .poll(() => node('n2').locator('.letter').textContent())
      .not.toBe(await node('n3').locator('.letter').textContent());
    await page.keyboard.press('Enter');
    await expect.poll(async () => (await parted()).map((text) => text.slice(2))).toEqual(['n2', 'n1, n3']);
    await expect.poll(() => lost('n2')).toBeGreaterThan(0);
    await page.getByRole('button', { name: 'Heal', exact: true }).press('Enter');
    await expect.poll(parted).toEqual([]);

    const any = page.getByRole('region', { name: 'Link faults' });
    await any.getByLabel('Duplicate').fill('100');
    await page.keyboard.press('Enter');
    await expect.poll(() => NODES.reduce((sum, name) => sum + notes(name, 'DUPLICATED'), 0)).toBeGreaterThan(0);
    await expect.poll(() => page.locator('.links').textContent()).toMatch(/\+\d+ duplicated/);

    await page.getByRole('button', { name: 'Draw partition' }).press('Enter');
    await page.keyboard.press('Escape');
    expect(await page.getByRole('button', { name: 'Draw partition' }).getAttribute('aria-pressed')).toBe('false');
    await node('n3').focus();
    await page.keyboard.press('Enter');
    const clock = page.getByRole('region', { name: 'Clock of n3' });
    await clock.getByLabel('Speed').fill('2');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Remove clock of n3 at 2× speed' }).waitFor();
  });

  it('a read-only page shows the node states but offers no actions', async (context) => {
    const { inspector, lost } = await raftCluster(NODES);
    const { page } = await open(context, inspector.newUrl());
    const { words } = await topology(page);
    await expect.poll(async () => (await words()).filter((word) => word === 'leader').length).toBe(1);
    expect(await page.getByRole('button', { name: 'Draw partition' }).count()).toBe(0);
    expect(await page.getByRole('region', { name: 'Link faults' }).count()).toBe(0);
    expect(await page.getByRole('checkbox').count()).toBe(0);
    // The server also rejects the actions that the page hides.
    const refused = await page.evaluate(
      () =>
        new Promise<string>((resolve) => {
          const socket = new WebSocket(`ws://${location.host}/watch`);
          socket.onopen = () =>
            socket.send(JSON.stringify({ type: 'control', id: 5, control: 'partition', groups: [['n1']] }));
          socket.onmessage = ({ data }) => {
            if (String(data).includes('"result"')) resolve(String(data));
          };
        }),
    );
    expect(JSON.parse(refused)).toMatchObject({ id: 5, ok: false, code: 'CONTROL_FORBIDDEN' });
    expect(NODES.map(lost)).toEqual([0, 0, 0]);
  });
});

/** Lists overlapping texts in the diagram, and texts wider than their label box. */
function covered(): string[] {
  const drawing = document.querySelector('.diagram') as SVGSVGElement;
  const bounds = drawing.parentElement?.getBoundingClientRect().width ?? 0;
  if (drawing.viewBox.baseVal.width !== Math.floor(bounds)) return ['the drawing does not have its size yet'];
  const all = [...document.querySelectorAll('.diagram :is(.link-label rect, .name, .disc)')].map((part) => {
    const words = part.parentElement?.textContent ?? '';
    return { words: `${part.tagName} ${words}`, box: part.getBoundingClientRect(), part };
  });
  const wide = all.filter(({ box, part }) => {
    const text = part.matches('.link-label rect') ? part.nextElementSibling?.getBoundingClientRect() : undefined;
    return text !== undefined && (text.left < box.left || text.right > box.right);
  });
  const pairs = all.flatMap(({ words, box: a }, at) =>
    all.slice(at + 1).flatMap(({ words: others, box: b }) => {
      const isApart = a.right <= b.left || b.right <= a.left || a.bottom <= b.top || b.bottom <= a.top;
      return isApart ? [] : [`${words} and ${others}`];
    }),
  );
  return [...wide.map(({ words }) => `${words} is too wide`), ...pairs];
}

describe.for(few([5, 2, 3, 4]))('the link labels of %d nodes', (nodes) => {
  it('are readable: no text covers another', async (context) => {
    const spawned = Array.from({ length: nodes }, (_, at) => ({ ...fakeSpawn(`n${at + 1}`), at: 0 }));
    const records = [...spawned, ...longRun(3_000, nodes, (act) => (act % 7) + 1)];
    const inspector = await startInspector({ recording: { records, about: { file: 'run.json' } } });
    onTestFinished(() => inspector.stop());
    const { page } = await open(context, inspector.newUrl());
    await untilRecordingLoaded(page);
    await showView(page, 'Topology', 'middle');
    const labels = page.locator('.link-label');
    await labels.first().waitFor();
    for (const [width, height] of [
      [1_680, 950],
      [1_280, 720],
      [1_920, 1_200],
    ] as const) {
      await page.setViewportSize({ width, height });
      await expect.poll(() => page.evaluate(covered)).toEqual([]);
    }
    await expect.poll(() => labels.count()).toBeGreaterThan(1);
    // With a node selected, more of its labels fit.
    await page.locator('.topology-node').first().click();
    await expect.poll(() => page.evaluate(covered)).toEqual([]);
  });
});

describe('the topology of a recording', () => {
  const opened = async (context: Parameters<typeof open>[0], nodes: number, run: ReturnType<typeof runOf>) => {
    const records = [...Array.from({ length: nodes }, (_, at) => ({ ...fakeSpawn(`n${at + 1}`), at: 0 })), ...run];
    const inspector = await startInspector({ recording: { records, about: {} } });
    onTestFinished(() => inspector.stop());
    const { page } = await open(context, `${inspector.newUrl()}#view=topology`);
    await page.locator('.place', { hasText: `of ${records.length}` }).waitFor();
    await expect.poll(() => page.locator('.topology-node').count()).toBe(nodes);
    return page;
  };

  it('shows a message on its link while it is in flight', async (context) => {
    const page = await opened(
      context,
      3,
      runOf(
        [
          ['send', 0, 0],
          ['deliver', 0, 0],
        ],
        { nodes: 3 },
      ),
    );
    const flying = () => page.locator('.flights .message').allTextContents();
    expect(await flying()).toEqual([]);
    await page.getByRole('slider', { name: 'Position in the recording' }).fill('4');
    await expect.poll(flying).toEqual(['Ping']);
  });

  it('with fifty nodes draws only the links of the hovered node', async (context) => {
    const page = await opened(context, 50, longRun(900, 50));
    const links = () =>
      page.locator('.topology-link').evaluateAll((all) => all.map((link) => link.getAttribute('data-link')));
    await expect
      .poll(() => page.locator('.topology .pointed').textContent())
      .toMatch(/over \d\d+ links.*Point at a node/);
    expect(await links()).toEqual([]);
    await page.locator('.topology-node[data-node=n7] .disc').hover();
    await expect.poll(async () => (await links()).length).toBeGreaterThan(3);
    expect((await links()).filter((link) => !link?.split('>').includes('n7'))).toEqual([]);
  });
});
