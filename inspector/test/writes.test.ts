import { chartOf, SynodError, type TraceRecord } from '@synod/protocol';
import { collectRecords, connectPage, connectPublisher, fakeSpawn } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { Storyteller, startInspector } from '../src/index.ts';
import { failedWriteNote, sentWriteNote } from '../src/model/narrator/writes.ts';
import type { Controls } from '../src/server/controls.ts';

const view = {
  log: { field: 'log' },
  request: { client: 'client', number: 'number', committed: 'commit', applied: 'applied' },
  quorums: [{ field: 'match', state: 'leader' }],
  health: { missing: 'No leader', states: ['leader'], majority: true },
  story: { steps: {} },
};
const chart = { ...chartOf(createMachine({ initial: 'follower', states: { follower: {}, leader: {} } })), view };
const entry = (client: number, number: number, key = 'k') => ({ client, number, command: { key } });

/** A made-up run of the replicas a, b and c, of which a leads. */
function fakeRun(context = {}) {
  const teller = new Storyteller();
  let seq = 0;
  const add = (node: string, event: object) =>
    teller.add({ seq, at: ++seq, node, clock: {}, actor: `r@${node}`, ...event } as TraceRecord);
  for (const node of 'abc')
    add(node, { type: 'spawn', protocol: 'r', chart, state: node === 'a' ? 'leader' : 'follower', context });
  return {
    note: (text: string) => add('a', { type: 'note', code: 'CONTROL', text, actor: undefined }),
    step: (node: string, state: string, changed: object) =>
      add(node, { type: 'transition', event: 'E', state, transitions: [], changed }),
    apply: (node: string, index: number) =>
      add(node, { type: 'emit', event: { type: 'applied', entries: [{ index }] } }),
    story: () => teller.tell().lines.flatMap(({ text }) => (text.includes('“k”') ? text : [])),
    details: () => teller.tell().lines.flatMap(({ detail }) => detail ?? []),
  };
}

describe('the story of a write', () => {
  it('names each stage of each write, amid other writes to the same key', () => {
    const { note, step, apply, story } = fakeRun();
    const log: object[] = [];
    for (let number = 1; number <= 20; number++) {
      const before = story().length;
      const at = log.length + 2;
      note(sentWriteNote('k', { client: 7, number }));
      log.push(entry(8, number), entry(7, number), entry(9, number));
      step('b', 'follower', { log });
      step('a', 'leader', { log });
      step('a', 'leader', { match: { 'r@b': at - 1, 'r@c': at - 1 }, commit: at - 1 });
      apply('a', at - 1);
      expect(story().slice(before)).toEqual(['You write “k”.', `a appended “k” as entry ${at}.`]);
      step('a', 'leader', { match: { 'r@b': at - 1, 'r@c': at + 1 }, commit: at + 1 });
      apply('b', at);
      apply('a', at);
      expect(story().slice(before + 2)).toEqual([
        'a replicated “k”, first to c.',
        'a committed “k”: a majority has it.',
        'a applied “k” to its store.',
      ]);
    }
  });

  it('follows a write in doubt to the next leader, and not the entry that replaces it', () => {
    const { note, step, apply, story } = fakeRun();
    note(sentWriteNote('k', { client: 7, number: 1 }));
    step('a', 'leader', { log: [entry(7, 1)] });
    step('b', 'follower', { log: [entry(7, 1)] });
    note(failedWriteNote('k', true, 'No answer.'));
    step('a', 'follower', {});
    step('b', 'follower', { log: [entry(8, 1)] });
    step('b', 'leader', { match: { 'r@c': 1 }, commit: 1 });
    apply('b', 1);
    expect(story().at(-1)).toContain('“k” is in doubt');
    step('b', 'leader', { log: [entry(8, 1), entry(7, 1)] });
    expect(story().at(-1)).toBe('b appended “k” as entry 2.');
  });

  it('explains the entries of a session once for each client', () => {
    const { note, details } = fakeRun();
    for (const [number, client] of [7, 7, 8].entries()) note(sentWriteNote('k', { client, number }));
    expect(details()).toEqual(Array(2).fill(expect.stringContaining('opens a session')));
  });

  it('recognises a write without a client by its key, among the entries that were not yet committed', () => {
    const { note, step, story } = fakeRun({ commit: 1 });
    note(sentWriteNote('k', { number: 1 }));
    step('a', 'leader', { log: [entry(5, 1), entry(6, 1, 'other'), entry(7, 1)] });
    expect(story()).toEqual(['You write “k”.', 'a appended “k” as entry 3.']);
  });
});

describe("a page's reads and writes", () => {
  const WRITE = { control: 'write', key: 'k', value: 'v' };

  async function serve(controls: Controls, faults = true) {
    const inspector = await startInspector({ controls });
    onTestFinished(() => inspector.stop());
    const records = await collectRecords(inspector);
    (await connectPublisher(inspector, 'n1')).send(fakeSpawn('n1'));
    await expect.poll(records).toHaveLength(1);
    const { socket, frames } = await connectPage(inspector, { faults });
    let last = 0;
    const ask = (request: object) => {
      const id = ++last;
      socket.send(JSON.stringify({ type: 'control', id, ...request }));
      return vi.waitUntil(() => frames.find((frame) => frame.id === id), { timeout: 60_000, interval: 5 });
    };
    return { ask, records };
  }

  it('need the permission to act, and a host that offers them', async () => {
    const controls = { read: vi.fn(), write: vi.fn() };
    const watcher = await serve(controls, false);
    const other = await serve({ heal: async () => {} });
    for (const request of [WRITE, { control: 'read', key: 'k' }]) {
      expect(await watcher.ask(request)).toMatchObject({ ok: false, code: 'CONTROL_FORBIDDEN' });
      expect(await other.ask(request)).toMatchObject({ ok: false, code: 'CONTROL_UNAVAILABLE' });
    }
    expect([...controls.read.mock.calls, ...controls.write.mock.calls]).toEqual([]);
  });

  it('leave a write in doubt unless its error is definite', async () => {
    const write = vi.fn();
    const { ask } = await serve({ write });
    for (const [error, isInDoubt] of [
      [new SynodError('KV_NO_LEADER', 'No leader.'), false],
      [new SynodError('KV_TIMEOUT', 'No answer.', { definite: false }), true],
      [new Error('unknown'), true],
    ]) {
      write.mockRejectedValueOnce(error);
      expect(await ask(WRITE)).toMatchObject({ ok: false, isInDoubt });
    }
  });

  it('put neither values nor credentials into the trace, and hide the credentials that they read', async () => {
    const url = 'postgres://ann:hunter2@db/shop';
    const { ask, records } = await serve({
      read: async () => url,
      async write(key, _, sending) {
        for (const _attempt of [1, 2]) sending({ client: 1, number: 1 });
        throw new Error(`Cannot write ${key}`);
      },
    });
    await ask({ control: 'write', key: url, value: 'private' });
    await expect.poll(() => JSON.stringify(records())).toContain('in doubt');
    expect(records()).toHaveLength(3);
    const read = await ask({ control: 'read', key: 'k' });
    expect(read.value).toContain('(secret)');
    expect(JSON.stringify([records(), read])).not.toMatch(/hunter2|private/);
  });
});
