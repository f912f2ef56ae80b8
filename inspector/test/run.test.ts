import { effect } from '@preact/signals';
import { fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { expect, it, onTestFinished, vi } from 'vitest';
import { downloadRecording } from '../page/state/download.ts';
import { appendLinesWithGaps, beginRecording } from '../page/state/run.ts';
import { loading, storedRecordRange, trace } from '../page/state/store.ts';
import { packSystem } from '../src/model/system/packed.ts';
import { applyRecord, emptySystem } from '../src/model/system/state.ts';

const records = [
  fakeSpawn('n1'),
  ...Array.from({ length: 9 }, (_, at) => fakeStep('n1', at % 2 ? 'green' : 'red', at)),
];
const lines = records.map((record) => JSON.stringify(record));
const [before, after] = [2, 7].map((count) => records.slice(0, count).reduce(applyRecord, emptySystem));

it.each([
  ['one after the other', [1, 2, 3, 5]],
  ['at once', [5]],
  ['in two batches split at the gap', [2, 5]],
])('a saved run with skipped records yields the right system states when its lines arrive %s', (_, cuts) => {
  const kept = [...lines.slice(0, 2), ...lines.slice(7)];
  beginRecording({ about: {}, unit: 'ms' });
  let gaps: Parameters<typeof appendLinesWithGaps>[0] = [{ after: 2, world: packSystem(after ?? emptySystem) }];
  let from = 0;
  for (const to of cuts) {
    gaps = appendLinesWithGaps(gaps, kept.slice(from, to));
    from = to;
  }
  expect(gaps).toEqual([]);
  expect(trace.value.systemAt(1)).toEqual(records.slice(0, 1).reduce(applyRecord, emptySystem));
  expect(trace.value.systemAt(2)).toEqual(after);
  expect(trace.value.systemAt(2)).not.toEqual(before);
  expect(trace.value.systemAt(5)).toEqual(records.reduce(applyRecord, emptySystem));
  expect(trace.value.gaps).toMatchObject([{ index: 2 }]);
});

it('a recording has its full length when loading ends, so a URL can point anywhere in it', async () => {
  beginRecording({ about: {}, unit: 'ms' });
  const lengths: number[] = [];
  onTestFinished(effect(() => void (loading.value || lengths.push(storedRecordRange.value.length))));
  vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response(lines.join('\n')));
  await downloadRecording('/recordings/any');
  expect(lengths).toEqual([lines.length]);
});
