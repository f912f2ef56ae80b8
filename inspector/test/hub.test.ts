/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeNote, fakeSpawn, fakeStep, frameIn } from '@synod/test-support/inspector';
import { expect, it } from 'vitest';
import { applyRecords, type SystemState } from '../src/model/system/state.ts';
import { type PageConnection, TraceHub } from '../src/server/hub.ts';

const tell = (hub: TraceHub, ...records: TraceRecord[]): void =>
  hub.records(
    records,
    records.map((record) => JSON.stringify(record)),
  );

/** The current state that a page computes from its first frame. */
const present = ({ world: system, records }: Record<string, unknown>): SystemState =>
  applyRecords(system as SystemState, (records ?? []) as TraceRecord[]);

/** A fake page with an adjustable backlog. */
function viewer() {
  const frames: Record<string, unknown>[] = [];
  const page = { backlog: 0, send: (frame: string) => void frames.push(frameIn(frame)) };
  return { page: page as PageConnection & { backlog: number }, frames };
}

it('a slow page gets no records until it catches up, then gets the missed count and the current state', () => {
  const hub = new TraceHub({ maxRecords: 10, controls: [] });
  const { page, frames } = viewer();
  hub.join(page);
  tell(hub, fakeSpawn('n1'));
  hub.flush();
  page.backlog = 1e9;
  for (let count = 1; count <= 5; count++) tell(hub, fakeStep('n1', 'green', count));
  hub.flush();
  expect(frames.map(({ type }) => type)).toEqual(['world', 'records']);
  // The page has processed some data, but is still far behind.
  page.backlog = 4e6;
  hub.flush();
  expect(frames).toHaveLength(2);
  page.backlog = 0;
  hub.flush();
  expect(frames.slice(2)).toMatchObject([{ type: 'missed', count: 5 }]);
  expect(present(frames[2] ?? {})).toMatchObject({ n1: { actors: { 'light@n1': { context: { count: 5 } } } } });
});

it('pending and retained records are bounded, and a connected page loses none', () => {
  const hub = new TraceHub({ maxRecords: 10, controls: [] });
  const { page, frames } = viewer();
  hub.join(page);
  tell(hub, fakeSpawn('n1'));
  for (let count = 1; count <= 12_000; count++) tell(hub, fakeStep('n1', 'green', count));
  expect(frames.length).toBeGreaterThan(2);
  hub.flush();
  const records = frames.slice(1).flatMap((frame) => frame.records as TraceRecord[]);
  expect(records.map((record) => ('changed' in record ? record.changed.count : 0))).toEqual(
    Array.from({ length: 12_001 }, (_, at) => at),
  );
  const late = viewer();
  hub.join(late.page);
  const kept = (late.frames[0]?.records ?? []) as TraceRecord[];
  expect(kept.length).toBeLessThanOrEqual(20);
  expect(present(late.frames[0] ?? {})).toEqual(hub.world);
});

it('the hub sends no more frames to a page that has disconnected', () => {
  const hub = new TraceHub({ maxRecords: 10, controls: [] });
  const { page, frames } = viewer();
  hub.join(page);
  hub.leave(page);
  tell(hub, fakeSpawn('n1'));
  hub.flush();
  expect(frames).toHaveLength(1);
});

it('a large initial frame does not make a page count as slow', () => {
  const hub = new TraceHub({ maxRecords: 10, controls: [] });
  const { page, frames } = viewer();
  page.backlog = 3e7;
  hub.join(page);
  tell(hub, fakeSpawn('n1'));
  hub.flush();
  expect(frames.map(({ type }) => type)).toEqual(['world', 'records']);
  // The page has processed the initial frame, and is slow from here on.
  page.backlog = 0;
  hub.flush();
  page.backlog = 3e7;
  tell(hub, fakeStep('n1', 'green', 1));
  hub.flush();
  expect(frames).toHaveLength(2);
});

it('retained records are also limited by their total size', () => {
  const hub = new TraceHub({ maxRecords: 1_000, controls: [] });
  const text = 'x'.repeat(1e6);
  tell(hub, fakeSpawn('n1'), fakeStep('n1', 'green', 1));
  for (let count = 0; count < 40; count++) tell(hub, fakeNote('n1', text));
  hub.flush();
  const { page, frames } = viewer();
  hub.join(page);
  expect(frames[0]?.records).toHaveLength(33);
  expect(present(frames[0] ?? {})).toEqual(hub.world);
});
