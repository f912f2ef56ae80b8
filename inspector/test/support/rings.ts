import type { TraceRecord } from '@synod/protocol';
import { keyAt, PAPER_RING, simulateRing } from '@synod/test-support/chord';

/** Simulates figure 4 of the Chord paper: N8 looks up K54. Then N42 crashes, and N8 repeats the lookup. */
export function figure4() {
  const records: TraceRecord[] = [];
  simulateRing({
    input: { listLength: 2 },
    requests: [0, 400].map((atMs) => [atMs, 8, 'chord.lookup', { key: keyAt(54) }]),
    schedule: [{ kind: 'crash', atMs: 300, forMs: 1_500, nodes: ['n42'] }],
    trace: (record) => void records.push(record),
  });
  return records;
}

/** Four keys on the paper's ring. N26 joins at the start, N42 is down from 3 s to 6 s, and N26 leaves at 9 s. */
export function movingKeys() {
  const records: TraceRecord[] = [];
  simulateRing({
    nodes: [...PAPER_RING, 26],
    input: { stabilizeMs: 400, timeoutMs: 200 },
    requests: [
      ...[24, 30, 40, 60].map((id) => [1_500, 8, 'chord.put', { key: keyAt(id), value: id, version: 1 }] as const),
      [9_000, 26, 'chord.leave'],
    ],
    schedule: [{ kind: 'crash', atMs: 3_000, forMs: 3_000, nodes: ['n42'] }],
    seconds: 10,
    trace: (record) => void records.push(record),
  });
  return records;
}
