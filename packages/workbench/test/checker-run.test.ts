import type { TraceRecord } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type CheckerRun, verdictsOfRun } from '../src/labs/checker-run.ts';
import { stepEndIndexes, stepSpans } from '../src/labs/spans.ts';

/** Creates records that differ only in their step number. */
const records = (...steps: readonly number[]): TraceRecord[] =>
  steps.map((at, seq) => ({ seq, at, node: 'n1', clock: {}, type: 'note', text: '' }));

const step = (text: string) => ({ action: 'deliver', node: 'n1', text });
const said = (
  name: string,
  kind: 'always' | 'sometimes' | 'eventually' | 'step',
  verdict: 'holds' | 'violated' | 'unknown',
) => ({
  name,
  kind,
  verdict,
});
const track = (
  name: string,
  kind: 'always' | 'sometimes' | 'eventually',
  ...changes: readonly [number, boolean][]
) => ({
  name,
  kind,
  source: 'here',
  changes,
});

/** Two initial records, then steps with two, zero and one records. */
const run: CheckerRun = {
  steps: [step('a'), step('b'), step('c')],
  trace: records(0, 0, 1, 1, 3),
  tracks: [track('safe', 'always', [0, true], [1, false]), track('reached', 'sometimes', [0, false], [3, true])],
};

describe('the steps of a run', () => {
  it('map to the range of records with their step number, which may be empty', () => {
    const spans = stepSpans(run.trace, 3);
    expect(spans).toEqual([
      [2, 4],
      [4, 4],
      [4, 5],
    ]);
    expect(stepEndIndexes(spans, 5)).toEqual([2, 4, 4, 5]);
    expect(stepEndIndexes(stepSpans(records(0), 0), 1)).toEqual([1]);
  });
});

describe('the verdict on a property', () => {
  it('names the first step and record that violate it', () => {
    const { properties, steps } = verdictsOfRun(run, [said('safe', 'always', 'violated')], 'safe');
    expect(properties).toMatchObject([
      {
        verdict: 'violated',
        source: 'here',
        at: [2, 4],
        changes: [
          [2, true],
          [4, false],
        ],
      },
    ]);
    expect(steps?.map(({ text, records: [from] }) => [text, from])).toEqual([
      ['a', 2],
      ['b', 4],
      ['c', 4],
    ]);
  });

  it('names no step if another run violates it', () => {
    const [property] = verdictsOfRun(run, [said('other', 'always', 'violated')]).properties;
    expect(property).toMatchObject({
      verdict: 'violated',
      message: 'not in this run, but in another run of the model',
    });
    expect(property?.at).toBeUndefined();
  });

  it('comes from this run alone if there was no search', () => {
    const all = [
      said('safe', 'always', 'unknown'),
      said('reached', 'sometimes', 'unknown'),
      said('else', 'step', 'unknown'),
    ];
    expect(verdictsOfRun(run, all).properties.map(({ verdict }) => verdict)).toEqual(['violated', 'holds', 'open']);
  });

  it('names the cycle that violates liveness', () => {
    const tracks = [track('at last', 'eventually', [0, false])];
    const lasso = { ...run, cycleFrom: 2, tracks };
    const known = verdictsOfRun(lasso, [said('at last', 'eventually', 'violated')], 'at last');
    expect(known).toMatchObject({ circleFrom: 4, properties: [{ verdict: 'violated', at: [4, 5] }] });
    // An empty cycle: the run halts after its last step.
    const stopped = verdictsOfRun({ ...lasso, cycleFrom: 3 }, [said('at last', 'eventually', 'violated')], 'at last');
    expect(stopped).toMatchObject({ circleFrom: 5, properties: [{ at: [4, 5] }] });
  });

  it('points to the last step if an old file has no per-step property values', () => {
    const { tracks: _, ...old } = run;
    const [property] = verdictsOfRun(old, [said('safe', 'always', 'violated')], 'safe').properties;
    expect(property).toMatchObject({ verdict: 'violated', at: [4, 5] });
    expect(property?.changes).toBeUndefined();
  });
});
