import { expect, it } from 'vitest';
import { LabelPlacer } from '../src/model/spacetime/labels.ts';
import { createSvgSurface } from '../src/model/spacetime/svg-pen.ts';

it('a diagram label takes its first free position, or is omitted', () => {
  const labels = new LabelPlacer();
  const style = { ink: 'text', size: 11, align: 'center' } as const;
  const places = [10, 31, 36, 50].map((y) => [100, y] as const);
  labels.reserve([0, 9, 200, 11]);
  for (const text of ['first', 'second', 'third']) labels.add(text, style, places);
  const written: [string, number][] = [];
  labels.draw({ ...createSvgSurface(() => ''), text: (text, _, y) => void written.push([text, y]) });
  expect(written).toEqual([
    ['first', 31],
    ['second', 50],
  ]);
});
