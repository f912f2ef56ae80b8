import { expect, it } from 'vitest';
import { LabelPlacer } from '../src/model/spacetime/labels.ts';

it('a label covers only arrows of its own type, and no other label', () => {
  const labels = new LabelPlacer();
  labels.obstacles = [{ type: 'Accept', x1: 0, y1: 0, x2: 200, y2: 100 }];
  const fits = (type: string, y: number) => labels.add(type, { ink: 'text', size: 11 }, [[100, y]], type);
  expect([fits('Prepare', 50), fits('Prepare', 90), fits('Accept', 50), fits('Accept', 50)]).toEqual([
    false,
    true,
    true,
    false,
  ]);
});
