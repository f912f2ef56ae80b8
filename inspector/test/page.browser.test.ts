/** @module-tag exhaustive */

import { protocol as raft } from '@synod/machines/raft';
import type { TraceRecord } from '@synod/protocol';
import { chartOf } from '@synod/protocol';
import { recordElements, showView, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { connectPublisher, fakeNote } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type InspectorOptions, startInspector } from '../src/index.ts';
import { hostile } from './support/machines.ts';

const open = useBrowser();
const NODES = ['n1', 'n2', 'n3'];

let seq = 0;
const base = (node: string) => ({ seq: ++seq, at: seq, node, clock: { [node]: seq } });
const spawn = (node: string): TraceRecord => ({
  ...base(node),
  type: 'spawn',
  actor: `raft@${node}`,
  protocol: 'raft',
  chart: chartOf(raft.machine),
  state: 'follower',
  context: { currentTerm: 4 },
  recovered: false,
});
const transition = (node: string, state: unknown, ref: string): TraceRecord => ({
  ...base(node),
  type: 'transition',
  actor: `raft@${node}`,
  event: 'RequestVoteReply',
  state: state as never,
  transitions: [ref],
  changed: { currentTerm: 5 },
});

/** An inspector with three nodes whose records the test supplies. */
async function cluster(options: InspectorOptions = {}) {
  const inspector = await startInspector(options);
  onTestFinished(() => inspector.stop());
  const nodes = new Map<string, Awaited<ReturnType<typeof connectPublisher>>>();
  for (const node of NODES) {
    nodes.set(node, await connectPublisher(inspector, node));
    nodes.get(node)?.send(spawn(node));
  }
  const say = (node: string, ...records: TraceRecord[]) => nodes.get(node)?.send(...records);
  return { inspector, say, leave: (node: string) => nodes.get(node)?.socket.close() };
}

describe('the page', () => {
  it.for(few(['light', 'dark'] as const))(
    'shows one chart with all nodes in it, and highlights the state that they are in (%s)',
    async (scheme, context) => {
      const { inspector } = await cluster();
      const { page, complaints } = await open(context, inspector.newUrl(), scheme);
      await expect.poll(() => page.locator('nav [data-node]').count()).toBe(3);
      await expect.poll(() => page.locator('.chip[data-in="raft.follower"]').count()).toBe(3);
      expect(await page.locator('.board').count()).toBe(1);
      const follower = page.locator('.tile[data-state="raft.follower"]');
      await expect.poll(() => follower.getAttribute('class')).toMatch(/\bactive\b/);
      expect(await page.locator('.tile[data-state="raft.leader"]').getAttribute('class')).not.toMatch(/\bactive\b/);
      expect(await page.locator('html').getAttribute('data-theme')).toBe(scheme);
      expect(new URL(page.url()).search).toBe('');
      expect(complaints).toEqual([]);
    },
  );

  it('highlights a transition when it is taken, and its target state', async (context) => {
    const { inspector, say } = await cluster();
    const { page } = await open(context, inspector.newUrl());
    await page.locator('.chip[data-node=n2]').click();
    await page.getByRole('button', { name: 'Full chart' }).click();
    await page.locator('.large .chart svg').waitFor();
    const leader = page.locator('.large [data-state="raft.leader"]');
    expect(await leader.getAttribute('class')).not.toMatch(/\bactive\b/);
    const lit = await recordElements(page.locator('body'), '.large .taken [class~=event]');
    say('n2', transition('n2', { leader: 'idle' }, 'raft.candidate#always[0]'));
    await expect.poll(() => leader.getAttribute('class')).toMatch(/\bactive\b/);
    await expect.poll(lit).toContain('always');
    await expect.poll(() => page.locator('.large .taken').count()).toBe(0);
    expect(await page.locator('nav [data-node=n2]').textContent()).toMatch(/leader · idle.*currentTerm5/);
  });

  it('kills a node with its button, and shows it as down', async (context) => {
    const asked: string[] = [];
    const { inspector, leave } = await cluster({
      controls: {
        kill: async (node) => {
          asked.push(`kill ${node}`);
          leave(node);
        },
        restart: () => Promise.reject(new Error('no disk')),
      },
    });
    const { page } = await open(context, inspector.newUrl({ faults: true }));
    await page.getByRole('button', { name: 'Kill n3', exact: true }).click();
    await expect.poll(() => page.locator('nav [data-node=n3]').getAttribute('data-up')).toBe('false');
    expect(asked).toEqual(['kill n3']);
    expect(await page.getByRole('button', { name: 'Kill n3', exact: true }).isDisabled()).toBe(true);
    await page.getByRole('button', { name: 'Restart n3', exact: true }).click();
    await expect.poll(() => page.locator('.notice').textContent()).toBe('no disk');
  });

  it('keeps the buttons of nodes in place while nodes change', async (context) => {
    const { inspector, say, leave } = await cluster({ controls: { kill: async () => {}, restart: async () => {} } });
    const { page } = await open(context, inspector.newUrl({ faults: true }));
    const buttons = page.locator('nav .controls button');
    await expect.poll(() => page.locator('.chip').count()).toBe(3);
    expect(await buttons.count()).toBe(6);
    const places = () => Promise.all([0, 2, 4].map((at) => buttons.nth(at).boundingBox()));
    const before = await places();
    const step = transition('n1', 'leader', 'raft.candidate#always[0]');
    const reported = { votedFor: 'raft@n1', commitIndex: 7, aFieldWithARatherLongName: 123_456_789, last: 1, next: 2 };
    say('n1', { ...step, changed: reported } as TraceRecord);
    await expect.poll(() => page.locator('nav [data-node=n1]').textContent()).toContain('commitIndex7');
    expect(await places()).toEqual(before);
    leave('n1');
    await expect.poll(() => page.locator('nav [data-node=n1]').getAttribute('data-up')).toBe('false');
    expect(await places()).toEqual(before);
  });

  it('disables actions while it shows the past', async (context) => {
    const asked: string[] = [];
    const controls = { restart: async (node: string) => void asked.push(node), partition: async () => {} };
    const { inspector } = await cluster({ controls });
    const { page } = await open(context, inspector.newUrl({ faults: true }));
    const restart = page.getByRole('button', { name: 'Restart n1', exact: true });
    await restart.waitFor();
    await showView(page, 'Topology', 'middle');
    const draw = page.getByRole('button', { name: 'Draw partition' });
    await draw.waitFor();
    await page.getByRole('button', { name: 'First record' }).click();
    await page.getByRole('button', { name: 'Next record' }).click();
    expect(await restart.isDisabled()).toBe(true);
    expect(await draw.count()).toBe(0);
    await page.getByRole('button', { name: 'Go to the present' }).click();
    await draw.waitFor();
    await restart.click();
    await expect.poll(() => asked).toEqual(['n1']);
  });

  it('shows no actions if none are permitted', async (context) => {
    const { inspector } = await cluster();
    const { page } = await open(context, inspector.newUrl());
    await page.locator('nav [data-node=n1]').waitFor();
    await expect.poll(() => page.locator('.status-bar').textContent()).toContain('read-only');
    expect(await page.getByRole('button', { name: 'Kill n1', exact: true }).count()).toBe(0);
  });

  it('shows HTML in a trace record as plain text', async (context) => {
    const { inspector, say } = await cluster();
    const { page, complaints } = await open(context, `${inspector.newUrl()}#side=events`);
    const hostile = '<img src=x onerror="document.title=1"><script>document.title=2</script>';
    say('n1', fakeNote('n1', hostile));
    await expect.poll(() => page.locator('.event.note .event-text').allTextContents()).toContain(hostile);
    await page.locator('.event.note', { hasText: hostile }).click();
    expect(await page.locator('.details pre').textContent()).toContain('<script>');
    expect(await page.title()).toBe('Synod inspector');
    expect(await page.locator('img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('shows HTML in the names of a chart as plain text', async (context) => {
    const { inspector, say } = await cluster();
    const { page, complaints } = await open(context, inspector.newUrl());
    say('n1', { ...spawn('n1'), chart: chartOf(hostile), state: 'a' } as TraceRecord);
    await page.locator('nav [data-node=n1] .node-name').click();
    const events = page.locator('.large .label .event');
    await expect.poll(() => events.allTextContents()).toContain('<img src=x onerror=alert(1)>');
    expect(await page.locator('img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('filters by text and by regular expression, and does not scroll while paused', async (context) => {
    const { inspector, say } = await cluster();
    const { page } = await open(context, `${inspector.newUrl()}#side=events`);
    say('n1', fakeNote('n1', 'alpha 1'), fakeNote('n1', 'beta 2'));
    const texts = () => page.locator('.event-text').allTextContents();
    await expect.poll(texts).toEqual(expect.arrayContaining(['alpha 1', 'beta 2']));
    const filter = page.getByRole('combobox', { name: 'Filter' });
    await filter.fill('ALPHA');
    await expect.poll(texts).toEqual(['alpha 1']);
    await filter.fill('/(alpha|beta) [12]/');
    await expect.poll(texts).toEqual(['alpha 1', 'beta 2']);
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    say('n1', fakeNote('n1', 'alpha 2'));
    await expect.poll(() => page.locator('.status-bar').textContent()).toContain('9 records');
    expect(await texts()).toEqual(['alpha 1', 'beta 2']);
    await page.getByRole('button', { name: 'Follow', exact: true }).click();
    await expect.poll(texts).toEqual(['alpha 1', 'beta 2', 'alpha 2']);
  });

  it('searches all records while the list is paused', async (context) => {
    const { inspector, say } = await cluster();
    const { page } = await open(context, `${inspector.newUrl()}#side=events`);
    say('n1', fakeNote('n1', 'alpha 1'), fakeNote('n1', 'alpha 2'), fakeNote('n1', 'beta 1'));
    const texts = () => page.locator('.event-text').allTextContents();
    const filter = page.getByRole('combobox', { name: 'Filter' });
    await filter.fill('beta');
    await expect.poll(texts).toEqual(['beta 1']);
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    say('n1', fakeNote('n1', 'alpha 3'), fakeNote('n1', 'beta 2'));
    await expect.poll(() => page.locator('.status-bar').textContent()).toContain('11 records');
    expect(await texts()).toEqual(['beta 1']);
    await filter.fill('alpha');
    await expect.poll(texts).toEqual(['alpha 1', 'alpha 2', 'alpha 3']);
  });

  it('shows the latest records after a reload', async (context) => {
    const { inspector, say } = await cluster();
    const { page } = await open(context, `${inspector.newUrl()}#side=events`);
    say('n1', fakeNote('n1', 'the incident'));
    for (let count = 0; count < 20; count++)
      say('n2', ...Array.from({ length: 1_000 }, (_, at) => fakeNote('n2', `tick ${count * 1_000 + at}`)));
    const records = () => page.locator('.status-bar').textContent();
    await expect.poll(records).toContain('20,007 records');
    await page.reload();
    await expect.poll(records).toContain('20,007 records');
    await page.getByRole('combobox', { name: 'Filter' }).fill('incident');
    await expect.poll(() => page.locator('.event-text').allTextContents()).toEqual(['the incident']);
  });

  it('works by keyboard alone, and remembers the theme', async (context) => {
    const { inspector } = await cluster();
    const { page } = await open(context, inspector.newUrl(), 'dark');
    await page.locator('nav [data-node=n1]').waitFor();
    await page.keyboard.press('t');
    expect(await page.locator('html').getAttribute('data-theme')).toBe('light');
    await page.keyboard.press('t');
    for (const name of ['Open a trace', 'Save page', 'Keyboard shortcuts', 'Light theme']) {
      await page.keyboard.press('Tab');
      const focused = page.locator(':focus');
      expect((await focused.getAttribute('aria-label')) ?? (await focused.textContent())).toBe(name);
    }
    await page.keyboard.press('Enter');
    expect(await page.locator('html').getAttribute('data-theme')).toBe('light');
    await page.reload();
    expect(await page.locator('html').getAttribute('data-theme')).toBe('light');
    await page.locator('nav [data-node=n1] .node-name').focus();
    await page.keyboard.press('Enter');
    await page.locator('.large[data-node=n1] .chart svg').waitFor();
  });

  it('shows that the server is disconnected', async (context) => {
    const { inspector } = await cluster();
    const { page } = await open(context, inspector.newUrl());
    await expect.poll(() => page.locator('.status-bar').textContent()).toMatch(/^connected/);
    await inspector.stop();
    await expect.poll(() => page.locator('.top-bar').textContent()).toContain('disconnected');
  });
});
