/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeSpawn, fakeStep, frameIn } from '@synod/test-support/inspector';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { noFaults } from '../src/model/system/controls.ts';
import { TraceHub } from '../src/server/hub.ts';

const GAPLESS = { gapless: true };

/** A hub with one page, and a clock that only the test moves. */
function watchedHub(nodes: readonly string[], about: Record<string, unknown> = GAPLESS) {
  let now = 0;
  const hub = new TraceHub({ maxRecords: 10_000, controls: [], now: () => now });
  const openPage = () => {
    const frames: Record<string, unknown>[] = [];
    const page = { backlog: 0, mayAct: false, send: (frame: string) => void frames.push(frameIn(frame)) };
    hub.join(page);
    return { page, frames, records: () => frames.flatMap(({ records = [] }) => records as TraceRecord[]) };
  };
  const first = openPage();
  for (const node of nodes) hub.node(node, true, about);
  const publish = (...records: TraceRecord[]) =>
    hub.records(
      records,
      records.map((record) => JSON.stringify(record)),
    );
  const wait = (ms: number) => {
    now += ms;
    hub.flush(ms);
  };
  /** The texts and codes of the notes that the page has, without those about connecting. */
  const notes = () =>
    first
      .records()
      .flatMap((each) => (each.type === 'note' && each.code !== 'NODE_UP' ? (each.code ?? each.text) : []));
  const stamp = () => (now += 0.1);
  return { hub, stamp, ...first, openPage, publish, wait, notes };
}

const note = (node: string, text: string, clock: Record<string, number>, at = 0): TraceRecord => ({
  ...{ seq: 1, at, node, clock },
  ...{ type: 'note', text },
});

describe('in random runs', () => {
  const NODES = ['a', 'b', 'c', 'd'];
  const index = fc.nat(NODES.length - 1);
  const acts = fc.array(
    fc.record({
      act: fc.constantFrom(...'send send send deliver deliver deliver publish publish flush restart'.split(' ')),
      one: index,
      other: index,
    }),
    { minLength: 50, maxLength: 300 },
  );

  /** Plays a run. `causes` has each record's direct causes, by `seq`; the oracle never reads a clock or an id. */
  function play(steps: { act: string; one: number; other: number }[], kind: string) {
    const silent = kind === 'a node that does not publish' ? 'd' : undefined;
    const run = watchedHub(NODES.filter((node) => node !== silent));
    const causes = new Map<number, number[]>();
    const published = new Set<number>();
    const nodes = NODES.map((node) => ({
      node,
      clock: {} as Record<string, number>,
      own: 0,
      last: [] as number[],
      unsent: [] as TraceRecord[],
      inbox: [] as { seq: number; id: string; from: string; clock: Record<string, number> }[],
    }));
    type Node = (typeof nodes)[number];
    const record = (at: Node, event: object, ...more: number[]) => {
      const seq = causes.size + 1;
      causes.set(seq, [...at.last, ...more]);
      at.last = [seq];
      at.clock = { ...at.clock, [at.node]: at.own };
      const isSkipped = kind === 'skipped records' && seq % 3 === 0;
      if (!isSkipped) at.unsent.push({ seq, at: run.stamp(), node: at.node, clock: at.clock, ...event } as TraceRecord);
      return seq;
    };
    const publish = (at: Node) => {
      if (at.node === silent) return;
      for (const { seq } of at.unsent) published.add(seq);
      run.publish(...at.unsent.splice(0));
    };
    const restart = (at: Node) => {
      const hasDisk = kind === 'kills that lose records';
      if (!hasDisk) {
        // The messages of the old process arrive or are lost before the new one runs.
        for (const each of nodes) each.inbox = each.inbox.filter(({ from }) => from !== `x@${at.node}`);
        for (const each of nodes) publish(each);
        run.wait(1);
      }
      run.hub.node(at.node, false, GAPLESS);
      run.hub.node(at.node, true, GAPLESS);
      Object.assign(at, { clock: {}, own: hasDisk ? at.own + 1e6 : 0, last: [], unsent: [] });
    };
    for (const { act, one, other } of steps) {
      const at = nodes[one] as Node;
      const to = nodes[other] as Node;
      if (act === 'publish') publish(at);
      else if (act === 'flush') run.wait(1);
      else if (act === 'restart' && /^(kills|restarts)/.test(kind)) restart(at);
      else if (act === 'send') {
        const envelope = { id: `${at.node}:${++at.own}`, from: `x@${at.node}` };
        const seq = record(at, { type: 'send', ...envelope, to: `x@${to.node}`, message: { type: 'M' } });
        to.inbox.push({ ...envelope, seq, clock: at.clock });
      } else if (act === 'deliver')
        for (const { seq, id, from, clock } of at.inbox.splice(other % Math.max(1, at.inbox.length), 1)) {
          at.clock = { ...at.clock };
          for (const [node, tick] of Object.entries(clock)) at.clock[node] = Math.max(at.clock[node] ?? 0, tick);
          at.own++;
          record(at, { type: 'deliver', id, from, to: `x@${at.node}`, message: 'M' }, seq);
        }
    }
    for (const at of nodes) publish(at);
    run.wait(1);
    return { ...run, causes, published };
  }

  /** The records that are shown before one of their published causes, direct or not. */
  function premature(shown: readonly number[], causes: Map<number, number[]>): number[] {
    const place = new Map(shown.map((seq, at) => [seq, at]));
    const latestCause = new Map<number, number>();
    for (const [seq, direct] of causes)
      latestCause.set(
        seq,
        Math.max(-1, ...direct.flatMap((each) => [place.get(each) ?? -1, latestCause.get(each) ?? -1])),
      );
    return shown.filter((seq, at) => (latestCause.get(seq) as number) > at);
  }

  it.for([
    'late batches',
    'a node that does not publish',
    'skipped records',
    'kills that lose records',
    'restarts without a disk',
  ])('with %s, each record is shown once, after its causes, also on a later page', (kind) => {
    fc.assert(
      fc.property(acts, (steps) => {
        const { records, openPage, wait, causes, published } = play(steps, kind);
        const seqs = (all: readonly TraceRecord[]) => all.map(({ seq }) => seq).filter((seq) => seq > 0);
        if (kind === 'late batches') expect(seqs(records())).toHaveLength(published.size);
        wait(5_000);
        const shown = seqs(records());
        expect(shown.toSorted()).toEqual([...published].sort());
        expect(premature(shown, causes)).toEqual([]);
        expect(seqs(openPage().records())).toEqual(shown);
      }),
    );
  });
});

describe('a record whose cause has not arrived', () => {
  it('delays no other node, and follows once the cause is there', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b', 'c']);
    publish(note('b', 'effect', { a: 1, b: 1 }));
    publish(note('c', 'concurrent', { c: 1 }));
    wait(4_000);
    expect(notes()).toEqual(['concurrent']);
    publish(note('a', 'cause', { a: 1 }));
    wait(0);
    expect(notes()).toEqual(['concurrent', 'cause', 'effect']);
  });

  it('follows the end of a node that was killed', () => {
    const { hub, publish, wait, notes } = watchedHub(['a', 'b']);
    publish(note('b', 'effect', { a: 1, b: 1 }));
    wait(10);
    hub.node('a', false, GAPLESS);
    wait(0);
    expect(notes()).toEqual(['NODE_DOWN', 'effect']);
  });

  it('waits briefly for a paused node, which is reported once as behind', () => {
    const { hub, publish, wait, notes } = watchedHub(['a', 'b']);
    hub.faults({ ...noFaults, paused: ['a'] });
    publish(note('b', 'first', { a: 1, b: 1 }), note('b', 'second', { a: 2, b: 2 }));
    wait(0);
    wait(250);
    publish(note('b', 'third', { a: 2, b: 3 }));
    wait(0);
    expect(notes()).toEqual(['TRACE_LATE', 'first', 'second', 'third']);
  });

  it('waits briefly for a node that may leave records out', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b'], {});
    publish(note('b', 'effect', { a: 1, b: 1 }));
    wait(0);
    wait(250);
    expect(notes()).toEqual(['effect']);
  });

  it('does not wait for a node that has gone on without the cause', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b']);
    publish(note('b', 'effect', { a: 900, b: 1 }));
    wait(1_500);
    publish(note('a', 'restarted', { a: 1 }));
    wait(0);
    expect(notes()).toEqual(['restarted', 'effect']);
  });

  it('does not wait for ever for a record that names it as its cause', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b']);
    publish(note('a', 'one', { a: 1, b: 1 }));
    publish(note('b', 'other', { a: 1, b: 1 }));
    wait(0);
    expect(notes().sort()).toEqual(['one', 'other']);
  });

  it('does not wait if too much waits', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b']);
    for (let b = 1; b <= 40; b++) publish(note('b', 'x'.repeat(1e6), { a: 1, b }));
    wait(0);
    expect(notes()).toHaveLength(41);
  });

  it('is not in the state that a slow page gets', () => {
    const { page, frames, publish, wait } = watchedHub(['a', 'b']);
    page.backlog = 1e9;
    publish({ ...fakeSpawn('b'), clock: { b: 1 } }, { ...fakeStep('b', 'green', 1), clock: { a: 1, b: 2 } });
    wait(0);
    page.backlog = 0;
    wait(0);
    expect(frames.at(-1)).toMatchObject({ type: 'missed', world: { b: { actors: { 'light@b': { state: 'red' } } } } });
  });

  it('waits for the earlier states of the nodes that begin to publish for a new page', () => {
    const { publish, wait, notes } = watchedHub(['a', 'b']);
    publish(note('b', 'b is inside', { a: 52, b: 70 }));
    wait(10);
    publish(note('a', 'a is inside', { a: 50, b: 60 }), note('a', 'a leaves', { a: 52, b: 60 }));
    wait(0);
    expect(notes()).toEqual(['a is inside', 'a leaves', 'b is inside']);
  });
});

it('the records of an app, whose clock names only itself, do not wait', () => {
  const { publish, wait, notes } = watchedHub(['app', 'app-2'], {});
  publish(note('app', 'first tab', { app: 7 }));
  publish(note('app-2', 'second tab', { 'app-2': 3 }));
  wait(0);
  expect(notes()).toEqual(['first tab', 'second tab']);
});
