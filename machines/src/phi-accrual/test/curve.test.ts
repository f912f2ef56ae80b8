import { lessonOf, PlayedRun } from '@synod/simulator/internal';
import { expect, it } from 'vitest';
import { specification as heartbeat } from '../../heartbeat-detector/index.ts';
import { specification as phi } from '../index.ts';

it.each([
  ['φ', phi, 'suspected'],
  ['the silence', heartbeat, 'timeout'],
])('the curve of %s reaches its threshold when the detector suspects', (_, specification, threshold) => {
  const run = new PlayedRun(specification, lessonOf(specification), { seed: 1, exercise: 0 });
  const seen = new Set<string>();
  while (run.nowMs < 2_000) {
    run.advance(1);
    const [curve] = run.state.curves;
    const [atMs = 0, value = 0] = curve?.points.at(-1) ?? [];
    // A sample may be older than the detector's state.
    if (run.nowMs - atMs >= 1) continue;
    const isAbove = value >= (curve?.thresholds[threshold] ?? 0);
    run.act(({ nodes: [detector] }) =>
      seen.add(`${isAbove ? 'above' : 'below'}, ${detector?.value === 'alive' ? 'trusts' : 'suspects'}`),
    );
  }
  expect([...seen]).toEqual(['below, trusts', 'above, suspects']);
});
