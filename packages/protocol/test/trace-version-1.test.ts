import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describeFault, faultsOfNotes } from '@synod/protocol/internal/trace';
import { describe, expect, it } from 'vitest';
import { decodeTrace, encodeTrace, type TraceRecord } from '../src/index.ts';

/** A file as the first release wrote it. */
function written(name: string): string {
  const bytes = readFileSync(new URL(`version-1/${name}`, import.meta.url));
  return (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
}

const recordsIn = (trace: string): TraceRecord[] =>
  trace
    .split('\n')
    .filter((line) => line !== '')
    .map(decodeTrace)
    .filter((record) => record.type !== 'header') as TraceRecord[];

/** Converts a trace's notes to faults, and counts the nodes that recorded each. */
function faultsIn(records: readonly TraceRecord[]): Record<string, number> {
  const told: Record<string, number> = {};
  for (const record of records.map(faultsOfNotes())) {
    if (record.type === 'note') throw new Error(`a note is left: ${record.text}`);
    if (record.type !== 'fault') continue;
    expect(decodeTrace(encodeTrace(record))).toEqual(record);
    const text = `${record.by} ${record.id}: ${describeFault(record)}`;
    told[text] = (told[text] ?? 0) + 1;
  }
  return told;
}

describe('notes of version 1 are converted to fault records', () => {
  it('in the trace of a simulation, pairing each end with its beginning', () => {
    expect(faultsIn(recordsIn(written('trace.jsonl.gz')))).toMatchInlineSnapshot(`
      {
        "schedule 0: partition q1 | q2, q3": 4,
        "schedule 0: partition q1 | q2, q3 is over": 4,
        "schedule 1: partition": 4,
        "schedule 1: partition is over": 4,
        "schedule 2: partition one way, from q1 to q2": 4,
        "schedule 2: partition one way, from q1 to q2 is over": 4,
        "schedule 3: drop 50 % from q2 to all": 4,
        "schedule 3: drop 50 % from q2 to all is over": 4,
        "schedule 4: delay 2 to 20 ms from all to q3, 20000 bytes a second": 4,
        "schedule 4: delay 2 to 20 ms from all to q3, 20000 bytes a second is over": 4,
        "schedule 5: pause of q2": 1,
        "schedule 5: pause of q2 is over": 4,
        "schedule 6: skew q3 to 1.5 times the true speed": 1,
        "schedule 6: skew q3 to 1.5 times the true speed is over": 4,
        "schedule 7: partition q1 | all others": 4,
        "schedule 7: partition q1 | all others is over": 4,
      }
    `);
  });

  it('in the traces of a cluster with faults injected by users', () => {
    expect(faultsIn(recordsIn(written('cluster.jsonl')))).toMatchInlineSnapshot(`
      {
        "person all: every network and clock fault is over": 3,
        "person delay from n2 to all: delay 5 to 9 ms from n2 to all": 3,
        "person drop from n1 to n2: drop 0 % from n1 to n2": 3,
        "person drop from n1 to n2: drop 30 % from n1 to n2": 3,
        "person partition: partition is over": 3,
        "person partition: partition n1 | n2, n3": 3,
        "person skew n3: skew n3 to 1.5 times the true speed": 1,
      }
    `);
  });

  it('in a counterexample', () => {
    const { trace } = JSON.parse(written('counterexample.json.gz')) as { trace: TraceRecord[] };
    expect(faultsIn(trace)).toEqual({ 'model partition: partition c | p1, p2, p3': 1 });
  });

  it.each([
    ['FAULT', 'nonsense for 9 ms'],
    ['FAULT', 'drop 300 % from a to b'],
    ['FAULT_OVER', 'partition is over'],
    ['REMARK', 'partition a | b'],
    ['CONTROL', 'pause is sent to shop@app by a person at a receiver of @xstate/inspect'],
    ['CONTROL', 'kill by a person at the inspector'],
    [undefined, 'a partition, perhaps'],
  ])('unless they describe no fault: %s %s', (code, text) => {
    const note = { seq: 1, at: 0, node: 'a', clock: {}, type: 'note', text, ...(code && { code }) } as const;
    expect(faultsOfNotes()(note)).toBe(note);
  });
});
