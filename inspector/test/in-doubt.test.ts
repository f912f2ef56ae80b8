import { encodeTrace, type TraceRecord } from '@synod/protocol';
import { IN_DOUBT_NOTE, traceHeader } from '@synod/protocol/internal/trace';
import { fakeNote } from '@synod/test-support/inspector';
import { expect, it } from 'vitest';
import { Narrator } from '../src/model/narrator/narrator.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { readLine } from '../src/model/system/read.ts';
import { applyRecords, connectionRecord, emptySystem } from '../src/model/system/state.ts';
import { LineStream } from '../src/publisher/stream.ts';

const PART = { id: 't', protocol: 'two-phase', chart: 0, state: 'prepared', since: 0 };
const report = (text: string, parts: unknown[], charts: unknown[] = []) =>
  ({ ...fakeNote('a', text), code: IN_DOUBT_NOTE, inDoubt: { now: 1, parts, omitted: 0, charts } }) as TraceRecord;
const one = report('one', [{ ...PART, blocked: true, failing: false, waitingFor: ['b'] }]);
const none = report('none', []);

it.each([
  [3e6, ['one', 'none']],
  [9e6, ['none']],
])('a publisher with a backlog of %d bytes still sends the reports %j', (bufferedAmount, expected) => {
  const stream = new LineStream();
  const frames = [] as string[];
  stream.open({ bufferedAmount, readyState: 1, send: (text: string) => frames.push(text) } as never, traceHeader());
  for (const record of [fakeNote('a', 'other'), one, none]) stream.add(record);
  stream.flush();
  expect(frames.join().match(/(?<="text":")(other|one|none)/g)).toEqual(expected);
});

it('the narrator tells only the reports that differ', () => {
  const trace = new TraceStore();
  trace.append([none, one, one, none, none, one].map((record) => encodeTrace(record)));
  const narrator = new Narrator(trace);
  narrator.go();
  expect(narrator.lines.map(({ text }) => text)).toEqual(['one', 'none', 'one']);
});

it('a node that connects again starts without its earlier report', () => {
  expect(applyRecords(emptySystem, [one]).a?.inDoubt?.parts).toHaveLength(1);
  expect(applyRecords(emptySystem, [one, connectionRecord('a', true, {})]).a?.inDoubt).toBeUndefined();
});

it('a malformed report is refused', () => {
  for (const record of [report('', [PART]), report('', [], [{ id: 'no root' }])])
    expect(() => readLine(encodeTrace(record))).toThrow('invalid inDoubt');
});
