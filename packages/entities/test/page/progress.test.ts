/** @module-tag slow */

import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { createDeltaDecoder } from '../../src/web/client/delta-decoder.ts';
import { createEntityClient } from '../../src/web/client/index.ts';
import type { useEntity } from '../../src/web/client/react.ts';
import { DeltaEncoder } from '../../src/web/server/delta-encoder.ts';
import { type ShowsProgress, serveEntities, serveKinds } from '../../src/web/server/index.ts';
import { range, TestInstances } from '../instances.ts';
import { reportingRuns } from '../reporting-runs.ts';

const ID = '0b9c1f6e-5d3a-4c7b-9e21-7a4f8d2c6b10';
const BASE = 'http://localhost/api/runs';

/** What HTTP/1.1 adds, in bytes. */
const HEADER_BYTES = 500;
const CHUNK_BYTES = 8;

/** A page, its handler on one instance, and the run's owner on another. */
async function start(options: object = {}) {
  const world = new TestInstances();
  const made = reportingRuns();
  await world.open('a', made.machine);
  const runs = await world.open('web', made.machine, { host: false });
  await world.settle(runs.get(ID).create());
  await world.clock.advance(2_000);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const user = { id: 'ann', hasView: true, hasProgress: true };
  const caller = vi.fn(() => ({ ...user }));
  const api = serveEntities(runs, {
    caller,
    view: ({ value, context }, { hasView }) => hasView && { state: value, ...context },
    events: { APPROVE: true, ASK: true, NOTE: true },
    progress: { ask: (_, { hasProgress }) => hasProgress },
    ...options,
  });
  const route = serveKinds({ runs: api });
  const net = { text: '', bytes: 0, flowing: Promise.resolve() };
  async function fetch(url: string, init: RequestInit) {
    const request = new Request(url, init);
    const response = await route(request);
    net.bytes += HEADER_BYTES;
    const counter = new TransformStream({
      async transform(chunk, out) {
        if (url.endsWith('/-')) await net.flowing;
        net.text += Buffer.from(chunk);
        net.bytes += chunk.length + CHUNK_BYTES;
        out.enqueue(chunk);
      },
    });
    return new Response(response.body?.pipeThrough(counter, { signal: request.signal }), response);
  }
  async function pass(ms = 500, stepMs = 50) {
    for (let passed = 0; passed < ms; passed += stepMs) {
      await vi.advanceTimersByTimeAsync(stepMs);
      await world.clock.advance(stepMs);
    }
  }
  async function openPage() {
    const client = createEntityClient<typeof api>(BASE, { fetch });
    /** Each state with a view, as "stored text|progress". */
    const seen: string[] = [];
    const page = client.get(ID);
    const stop = page.subscribe(({ snapshot, progress }) => {
      const text = `${snapshot?.answer}|${progress.ask?.text ?? ''}`;
      if (snapshot && text !== seen.at(-1)) seen.push(text);
    });
    onTestFinished(async () => {
      stop();
      await pass(50);
    });
    await pass();
    return { client, page, seen };
  }
  function holdStream() {
    let release = () => {};
    net.flowing = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  }
  const report = (text: string) => Promise.resolve(made.call().append(text)).then(() => pass());
  return { ...made, world, runs, api, user, caller, net, fetch, pass, openPage, holdStream, report };
}

describe('progress on a page', () => {
  it.each([
    [20, ''],
    [60, ''],
    [60, 'Answer: '],
  ])('costs at most five times an answer of %i seconds, stored behind "%s"', async (seconds, prefix) => {
    const { call, caller, net, pass, openPage } = await start();
    const { page, seen } = await openPage();
    const tokens = range(2_000).map((index) => `w${index} `);
    for (const index of range(400)) {
      for (const token of tokens.slice(5 * index, 5 * index + 5)) call().append(token);
      if (index < 399) await pass(seconds * 2.5, seconds * 2.5);
    }
    const text = tokens.join('');
    call().resolve(prefix + text);
    await pass();
    void page.send({ type: 'APPROVE' });
    await pass(1_000);
    expect(page.getState().snapshot?.state).toBe('approved');
    expect(seen.pop()).toBe(`${prefix}${text}|`);
    expect(seen.every((each, index) => `|${text}`.startsWith(each) && each > (seen[index - 1] ?? ''))).toBe(true);
    expect(seen.length).toBeGreaterThan(3 * seconds);
    expect(caller.mock.calls.length).toBeLessThan(5 * seconds);
    expect(net.bytes).toBeLessThan(5 * text.length);
  });

  it("comes with a late page's first view, and is not sent again by later streams", async () => {
    const { net, pass, openPage, report } = await start();
    await report('early');
    const { client, seen } = await openPage();
    const stop = client.get('other').subscribe(() => {});
    await report(' 1');
    stop();
    await pass(310_000, 2_000);
    await report(' 2');
    expect(seen).toEqual(['|early', '|early 1', '|early 1 2']);
    expect(net.text.match(/early/g)).toHaveLength(1);
  });

  it('starts again at a new owner', async () => {
    const { world, machine, pass, openPage, report } = await start();
    await report('one two');
    const { seen } = await openPage();
    await world.kill('a');
    await world.open('b', machine);
    await pass(20_000, 500);
    await report('one');
    expect(seen).toEqual(['|one two', '|', '|one']);
  });

  it.each([
    ['goes on', 'NOTE', ['|a'], ['|ab']],
    ['has ended', 'NOTE', ['|a', 'ab|'], []],
    ['starts again', 'ASK', ['|a', '|'], []],
  ] as const)('fits an answer that overtakes the stream, if the promise %s', async (fate, type, early, late) => {
    const { call, pass, openPage, holdStream, report } = await start();
    await report('a');
    const { page, seen } = await openPage();
    const release = holdStream();
    await report('b');
    if (fate === 'has ended') call().resolve('ab');
    void page.send({ type });
    await pass();
    expect(seen).toEqual(early);
    release();
    await pass();
    expect(seen).toEqual([...early, ...late]);
  });

  it('is joined for a slow reader', async () => {
    const { openPage, holdStream, report } = await start();
    const { seen } = await openPage();
    const release = holdStream();
    for (const _ of range(20)) await report('a');
    release();
    await report('b');
    expect(seen.at(-1)).toBe(`|${'a'.repeat(20)}b`);
    expect(seen.length).toBeLessThan(10);
  });

  it.each(['hasView', 'hasProgress'] as const)('goes and returns with %s', async (right) => {
    const { user, net, pass, openPage, report } = await start();
    await report('a ');
    const { page } = await openPage();
    user[right] = false;
    await report('secret');
    expect(page.getState().progress).toEqual({});
    expect(net.text).not.toContain('secret');
    user[right] = true;
    await pass(20_000, 500);
    expect(page.getState().progress.ask?.text).toBe('a secret');
  });

  it.each([
    [undefined, []],
    [{ think: () => true }, []],
    [{ aks: () => true }, ['OPTION_UNKNOWN']],
    [{ ask: async () => false }, ['ENTITY_HANDLER_FAILED']],
  ])('is hidden without a rule that allows it: %o', async (progress, codes) => {
    const { world, net, openPage, report } = await start({ progress });
    const { seen } = await openPage();
    await report('secret');
    expect([seen, net.text.includes('secret'), world.logs.map(({ code }) => code)]).toEqual([['|'], false, codes]);
  });

  it('does not reach a reader that has not asked for deltas', async () => {
    const { call, net, fetch, pass, report } = await start();
    const open = (body: object) => fetch(`${BASE}/-`, { method: 'POST', body: JSON.stringify({ ids: [ID], ...body }) });
    void (await open({})).text();
    await report('a');
    call().resolve('a'.repeat(1_000));
    await pass();
    const fields = net.text.match(/(?<=data: ){.*/g)?.map((line) => Object.keys(JSON.parse(line)).join());
    expect(fields).toEqual(Array(2).fill('ms,kind,id,revision,view,can'));
    expect((await open({ deltas: [['a', -1]] })).status).toBe(400);
  });

  it('has the names and types of the rules', async () => {
    const api = serveEntities((await start()).runs, {
      caller: () => ({ isStaff: true }),
      view: () => ({}),
      progress: {
        ask: ({ context }) => context.notes > 0,
        think: (_, user): ShowsProgress<number, Date> => user.isStaff,
      },
    });
    type Progress = Required<ReturnType<typeof useEntity<typeof api>>['progress']>;
    expectTypeOf<keyof Progress>().toEqualTypeOf<'ask' | 'think'>();
    expectTypeOf<Progress['ask']['text']>().toEqualTypeOf<string>();
    expectTypeOf<Progress['ask']['value']>().toBeUnknown();
    expectTypeOf<Progress['think']['value']>().toEqualTypeOf<number | undefined>();
    expectTypeOf<Progress['think']['items']>().toEqualTypeOf<readonly string[]>();
  });
});

it('quick steps are joined, the last one arrives, and a step after a quiet time does not wait', async () => {
  const { runs, caller, pass, openPage } = await start();
  const { page } = await openPage();
  const note = () => Promise.all([runs.get(ID).send({ type: 'NOTE' }), pass(10, 5)]);
  for (const _ of range(200)) await note();
  await pass();
  expect(page.getState().snapshot?.notes).toBe(200);
  expect(caller.mock.calls.length).toBeLessThan(20);
  await note();
  expect(page.getState().snapshot?.notes).toBe(201);
});

it('deltas lead from any view to any other', () => {
  const long = '😀'.repeat(40);
  const leaves = [0, null, '', long, `${long}😀`, `${long}😁`, [], {}, JSON.parse(`{"__proto__":"${long}"}`)];
  const views = leaves.flatMap((leaf) => [
    leaf,
    [long, long, leaf],
    [leaf, long],
    { is: leaf, long },
    { long, is: leaf },
  ]);
  const logs = [{ name: 'ask', id: '', attempt: 'a', text: long, items: [], value: 1, sets: 1, truncated: false }];
  const encoder = new DeltaEncoder([]);
  const { decode } = createDeltaDecoder([]);
  const sent = views.flatMap((first) => views.flatMap((second) => [first, second]));
  const received = sent.map((view, revision) => {
    const message = encoder.encode('1', JSON.stringify({ revision, view }), revision % 3 ? logs : []);
    return Object(decode(JSON.parse(JSON.stringify(message)))).view;
  });
  expect(received.map((view) => JSON.stringify(view))).toEqual(sent.map((view) => JSON.stringify(view)));
});
