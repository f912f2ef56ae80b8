import { type FaultEvent, faultBegins, faultEnds, type TraceFault } from '@synod/protocol/internal/trace';
import { fakeNote, fakeSpawn } from '@synod/test-support/inspector';
import { describe, expect, it } from 'vitest';
import { chartStyles } from '../src/chart/index.ts';
import { svgSpacetime } from '../src/export/index.ts';
import { initialFaultSpans } from '../src/model/spacetime/fault-scan.ts';
import { faultsAt } from '../src/model/spacetime/faults-at.ts';
import { FaultHistory } from '../src/model/spacetime/spans.ts';
import { type FaultState, noFaults } from '../src/model/system/controls.ts';

type Reports = readonly (readonly [node: string, event: FaultEvent])[];

const person = { by: 'person' } as const;
const asked = { by: 'person', asked: 'the inspector' } as const;
const parted = (...groups: string[][]): TraceFault => ({ kind: 'partition', groups });

/** The fault periods after these records, which are one millisecond apart. */
function historyOf(reports: Reports, before: FaultState = noFaults): FaultHistory {
  const history = new FaultHistory(initialFaultSpans(before, ['a', 'b', 'c']));
  for (const [at, [node, event]] of reports.entries()) history.add({ seq: at, at, node, clock: {}, ...event }, at, at);
  return history;
}

const spansOf = (reports: Reports, before?: FaultState) =>
  historyOf(reports, before).all.map(({ fault, from, to, nodes }) => [fault.kind, from, to, [...nodes].join('')]);

describe('fault periods', () => {
  it('from a fault schedule can overlap, and each ends at the end record with its id', () => {
    const planned = (phase: 'begin' | 'end', id: string): FaultEvent => ({
      type: 'fault',
      phase,
      id,
      fault: parted(['a'], ['b', 'c']),
      by: 'schedule',
    });
    const reports: Reports = [
      ['a', planned('begin', '0')],
      ['b', planned('begin', '0')],
      ['a', planned('begin', '1')],
      ['a', planned('end', '0')],
      ['b', planned('end', '0')],
      ['a', planned('end', '7')],
    ];
    expect(spansOf(reports)).toEqual([
      ['partition', 0, 3, 'ab'],
      ['partition', 2, undefined, 'a'],
    ]);
  });

  it('start when the user requests a fault, take the groups that nodes report, and end when replaced', () => {
    const reports: Reports = [
      ['a', faultBegins(parted(['a']), asked)],
      ['a', faultBegins(parted(['a'], ['b', 'c']), person)],
      ['b', faultBegins(parted(['a'], ['b', 'c']), person)],
      ['a', faultBegins(parted(['a', 'b'], ['c']), person)],
      ['a', faultEnds({ kind: 'partition' }, person)],
    ];
    expect(spansOf(reports)).toEqual([
      ['partition', 0, 3, 'ab'],
      ['partition', 3, 4, 'a'],
    ]);
    expect(faultsAt(historyOf(reports).all, 2, ['a', 'b', 'c']).groups).toEqual([['a'], ['b', 'c']]);
  });

  it('end when all network and clock faults are cleared, except for pauses', () => {
    const reports: Reports = [
      ['a', faultBegins({ kind: 'drop', from: ['a'], chance: 0.5 }, person)],
      ['b', faultBegins({ kind: 'skew', nodes: ['b'], rate: 2 }, person)],
      ['c', faultBegins({ kind: 'pause', nodes: ['c'] }, asked)],
      ['a', faultEnds({ kind: 'all' }, person)],
    ];
    expect(spansOf(reports)).toEqual([
      ['drop', 0, 3, 'a'],
      ['skew', 1, 3, 'b'],
      ['pause', 2, undefined, 'c'],
    ]);
  });

  it('that were assumed to predate the trace start at their begin record if it arrives', () => {
    const before: FaultState = { ...noFaults, groups: [['a'], ['b', 'c']], rates: { b: 2 }, paused: ['c'] };
    const reports: Reports = [
      ['a', faultBegins(parted(['a'], ['b', 'c']), person)],
      ['b', faultBegins({ kind: 'skew', nodes: ['b'], rate: 2, jumpMs: 9 }, person)],
      ['c', faultEnds({ kind: 'pause', nodes: ['c'] }, asked)],
    ];
    expect(spansOf(reports, before)).toEqual([
      ['pause', Number.NEGATIVE_INFINITY, 2, 'c'],
      ['partition', 0, undefined, 'a'],
      ['skew', 1, undefined, 'b'],
    ]);
  });

  it('do not depend on the text of their records', async () => {
    const records = [
      fakeSpawn('n1'),
      fakeSpawn('n2'),
      { ...fakeNote('n1', ''), ...faultBegins(parted(['n1'], ['n2']), person) },
      fakeNote('n1', 'any words'),
    ].map((record, at) => ({ ...record, at }));
    const svg = svgSpacetime(records, { theme: 'light', css: await chartStyles() });
    expect(svg).toMatch(/>A<\/text>[\s\S]*>B<\/text>[\s\S]*>partition</);
  });
});

describe('the faults active at a position', () => {
  const lost = (from: string[], to: string[]) => ({ kind: 'drop', from, to, chance: 1 });
  it.each<[fault: TraceFault, faults: object]>([
    [parted(['a'], ['b']), { groups: [['a'], ['b']] }],
    [parted(['a']), { groups: [['a'], ['b', 'c', 'd']] }],
    [{ kind: 'partition' }, {}],
    [{ kind: 'partition', from: ['a'], to: ['b', 'c'] }, { links: [lost(['a'], ['b', 'c'])] }],
    [
      { kind: 'partition', ring: ['a', 'b', 'c', 'd'] },
      { links: [lost(['a'], ['c']), lost(['b'], ['d']), lost(['c'], ['a']), lost(['d'], ['b'])] },
    ],
    [{ kind: 'delay', to: ['b'], addMs: [5, 9] }, { links: [{ kind: 'delay', to: ['b'], addMs: [5, 9] }] }],
    [{ kind: 'pause', nodes: ['a', 'b'] }, { paused: ['a', 'b'] }],
    [{ kind: 'skew', nodes: ['a'], rate: 1.5 }, { rates: { a: 1.5 } }],
    [{ kind: 'disk', nodes: ['a'], mode: 'full' }, {}],
  ])('reflect the fault %j only after its begin record', (fault, faults) => {
    const { all } = historyOf([['a', { type: 'fault', phase: 'begin', id: '0', fault, by: 'schedule' }]]);
    expect(faultsAt(all, 0, ['a', 'b', 'c', 'd'])).toEqual(noFaults);
    expect(faultsAt(all, 1, ['a', 'b', 'c', 'd'])).toEqual({ ...noFaults, ...faults });
  });
});
