/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { chartIn, mermaidSequence, select } from '../../src/export/index.ts';
import { connectionRecord } from '../../src/model/system/state.ts';
import { traces } from './traces.ts';

const raft = traces.raft ?? [];
const chosen = (selection: Parameters<typeof select>[1]): readonly TraceRecord[] => [...select(raft, selection)];
const code = (expected: string, says: RegExp) =>
  expect.objectContaining({ code: expected, message: expect.stringMatching(says) });

describe('selecting part of a trace', () => {
  it('by record numbers includes both ends', () => {
    expect(chosen({ from: { record: 10 }, to: { record: 12 } })).toEqual(raft.slice(9, 12));
    expect(chosen({})).toEqual(raft);
  });

  it('by time returns the records in that range', () => {
    const expected = raft.filter(({ at }) => at >= 1_000 && at <= 2_000);
    expect(expected.length).toBeGreaterThan(10);
    expect(chosen({ from: { ms: 1_000 }, to: { ms: 2_000 } })).toEqual(expected);
  });

  it('by actor includes both ends of its messages and the records of its node', () => {
    const records = chosen({ actors: ['raft@n1'] });
    for (const record of records) expect(JSON.stringify(record)).toMatch(/raft@n1|"node":"n1"/);
    const ends = raft.filter((record) => record.type === 'send' && [record.from, record.to].includes('raft@n1'));
    expect(records.filter(({ type }) => type === 'send')).toEqual(ends);
  });

  it('by node returns the records of those nodes', () => {
    expect(chosen({ nodes: ['n1', 'n2'] })).toEqual(raft.filter(({ node }) => node === 'n1' || node === 'n2'));
  });

  it('can start with the current states of the actors', () => {
    const from = { record: 300 };
    const before = chosen({ from });
    const after = chosen({ from, present: true });
    const living = after.slice(0, after.length - before.length);
    expect(living.map(({ type }) => type)).toEqual(living.map(() => 'spawn'));
    for (const record of living) {
      const { actor, state } = record as TraceRecord & { actor: string; state: unknown };
      const last = raft
        .slice(0, 299)
        .findLast((each) => (each.type === 'spawn' || each.type === 'transition') && each.actor === actor);
      expect(state).toEqual((last as { state?: unknown }).state);
    }
    expect(living.length).toBeGreaterThan(3);
  });

  it('fails with advice if nothing matches or a name is unknown', () => {
    expect(() => chosen({ from: { record: 1_000_000 } })).toThrow(code('EXPORT_EMPTY', /Choose a wider range/));
    for (const selection of [{}, { actors: ['raft@n1'] }])
      expect(() => [...select([], selection)]).toThrow(code('EXPORT_EMPTY', /no records/));
    expect(() => chosen({ actors: ['nobody@n1'] })).toThrow(code('EXPORT_UNKNOWN', /no nobody@n1; it has .*raft@n1/));
    expect(() => chosen({ nodes: ['n99'] })).toThrow(code('EXPORT_UNKNOWN', /no n99; it has .*n1/));
  });
});

describe('chartIn', () => {
  it('returns the chart of the named actor', () => {
    expect(chartIn(raft, { actor: 'raft@n1' }).chart.id).toBe('raft');
    expect(chartIn(raft, { actor: 'client@c1' }).chart.id).toBe('client');
  });

  it('needs no actor name if there is only one chart', () => {
    expect(chartIn([...select(raft, { nodes: ['n1', 'n2'] })]).chart.id).toBe('raft');
  });

  it('returns the state of the actor at the end or at a given position', () => {
    const reportedOf = (actor: string, records: readonly TraceRecord[]) =>
      records.findLast((each) => (each.type === 'spawn' || each.type === 'transition') && each.actor === actor);
    for (const count of [200, 500, raft.length]) {
      const to = { record: count };
      const { actors } = chartIn(raft, { actor: 'raft@n2', ...(count < raft.length && { to }) });
      expect(actors).toMatchObject([
        { state: (reportedOf('raft@n2', raft.slice(0, count)) as { state?: unknown }).state },
      ]);
    }
    const until = raft.filter(({ at }) => at <= 1_000);
    const { actors } = chartIn(raft, { actor: 'raft@n2', to: { ms: 1_000 } });
    expect(actors).toMatchObject([{ state: (reportedOf('raft@n2', until) as { state?: unknown }).state }]);
  });

  it('returns all actors with the chart if none is named', () => {
    const { actors } = chartIn([...select(raft, { nodes: ['n1', 'n2'] })]);
    expect(actors.map(({ address }) => address)).toEqual(['raft@n1', 'raft@n2']);
  });

  it('fails if the choice is ambiguous or there is no chart', () => {
    expect(() => chartIn(raft)).toThrow(
      code('EXPORT_SEVERAL_CHARTS', /raft of raft@n1, client of client@c1\. Specify an actor/),
    );
    expect(() => chartIn(raft.filter(({ type }) => type !== 'spawn'))).toThrow(
      code('EXPORT_NO_CHART', /MODULE#EXPORT/),
    );
    expect(() => chartIn(raft, { actor: 'x@y' })).toThrow(code('EXPORT_UNKNOWN', /no x@y; it has raft@n1/));
    expect(() => chartIn(raft, { actor: 'raft@n1', to: { record: 0 } })).toThrow(
      code('EXPORT_NO_CHART', /at this position\. Choose a later one/),
    );
  });
});

describe('an invalid chart', () => {
  const [first] = raft;
  const { chart } = first as TraceRecord & { chart: { root: { states: object[] } } };
  const deep = (levels: number): object => ({ ...chart.root, states: levels === 0 ? [] : [deep(levels - 1)] });
  it.each([
    ['without states', { id: 'x', root: { id: 'x' } }],
    ['with an invalid text field', { ...chart, root: { ...chart.root, description: {} } }],
    [
      'with an invalid guard',
      {
        ...chart,
        root: {
          ...chart.root,
          transitions: [{ ref: 'x', kind: 'event', event: 'x', guard: 5, actions: [], targets: [] }],
        },
      },
    ],
    ['with an invalid invocation', { ...chart, root: { ...chart.root, invoke: [7] } }],
    ['deeper than any', { ...chart, root: deep(60) }],
  ])('%s is rejected by every export that draws it', (_, none) => {
    const records = [{ ...first, chart: none } as unknown as TraceRecord, ...raft.slice(1, 9)];
    const refusal = code('TRACE_INVALID', /^Record 1 has an invalid chart of raft@n1/);
    expect(() => chartIn(records)).toThrow(refusal);
    expect(() => [...select(records, {})]).toThrow(refusal);
  });
});

describe('a sequence diagram', () => {
  it('has no participant for the connection of a node', () => {
    const records = raft.slice(0, 20);
    expect(mermaidSequence([connectionRecord('n1', true, {}), ...records])).toBe(mermaidSequence(records));
  });

  it('that is too long for Mermaid is rejected, with the number of records that fit', () => {
    let fits = 0;
    try {
      mermaidSequence(raft, { characters: 5_000 });
    } catch (error) {
      expect(error).toEqual(code('EXPORT_TOO_LONG', /longer than the 5000 characters.*Only the first \d+ records fit/));
      fits = (error as { details: { fits: number } }).details.fits;
    }
    expect(fits).toBeGreaterThan(10);
    const text = mermaidSequence(raft.slice(0, fits), { characters: 5_000 });
    expect(text.length).toBeLessThanOrEqual(5_000);
    expect(() => mermaidSequence(raft.slice(0, fits + 1), { characters: 5_000 })).toThrow(code('EXPORT_TOO_LONG', /./));
  });
});
