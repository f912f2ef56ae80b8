import { specification } from '@synod/machines/chandy-lamport';
import { simulate } from '@synod/simulator';
import { expect, it } from 'vitest';
import { spacetimeSvg } from '../src/model/spacetime/picture.ts';
import { SpaceTime } from '../src/model/spacetime/spacetime.ts';
import { storeOf } from './support/runs.ts';

it('the space–time diagram draws a global snapshot as a line across the processes', () => {
  const { trace = [] } = simulate(specification, { seed: 1, seconds: 2, trace: true });
  const end = trace.findIndex(({ at }) => at > 700);
  const picture = (records: typeof trace) => {
    const settings = {
      axis: 'order',
      by: 'node',
      hidden: new Set<string>(),
      timers: false,
      hidesQuiet: false,
    } as const;
    const spaceTime = new SpaceTime(storeOf(records), { unit: 'ms', settings });
    const size = { width: 800, height: 2_000 };
    spaceTime.resize(size.width, size.height);
    spaceTime.grow();
    spaceTime.fit();
    return spacetimeSvg(spaceTime, () => '#123456', size);
  };
  const first = trace.findIndex(({ type }) => type === 'emit');
  expect(picture(trace.slice(0, first))).not.toContain('>snapshot</text>');
  expect(picture(trace.slice(0, end)).match(/>snapshot<\/text>/g)).toHaveLength(1);
  // The same events, from a machine that declares no `cut`.
  const undeclared = JSON.parse(
    JSON.stringify(trace.slice(0, end), (key, value) => (key === 'view' ? undefined : value)),
  );
  expect(picture(undeclared).match(/>snapshot<\/text>/g)).toBeNull();
});
