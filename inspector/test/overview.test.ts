/** @module-tag slow */

import type { Chart } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import { describe, expect, it } from 'vitest';
import { placeArrowLabels, routeArrows } from '../page/views/overview/arrows.ts';
import { layoutChips } from '../page/views/overview/chip-layout.ts';
import { layoutTiles, minGridHeight } from '../page/views/overview/tiles.ts';
import { rectsOverlap } from '../src/model/chart/defects.ts';
import type { Point, Rect } from '../src/model/chart/drawing.ts';
import { figureLabel } from '../src/model/chart/figure.ts';
import { arrowLabel, type ChartOutline, outlinesOf } from '../src/model/chart/outline.ts';
import { estimateTextWidth } from '../src/model/chart/text.ts';
import { allCharts } from './support/all-charts.ts';

const charts = await allCharts();
const raft = charts.get('raft server') as Chart;

const isWithin = ({ x, y }: Point, rect: Rect, more = 0): boolean =>
  x >= rect.x - more && x <= rect.x + rect.width + more && y >= rect.y - more && y <= rect.y + rect.height + more;

function planOf(outline: ChartOutline, width: number, height: number) {
  const bounds = { width, height: Math.max(height, minGridHeight(outline.states.length, width)) };
  const tiles = layoutTiles(outline, bounds);
  const arrows = routeArrows(outline.edges, tiles, bounds);
  const texts = arrows.map(({ edge }) => figureLabel(edge));
  const labels = placeArrowLabels(arrows, texts, [...tiles.values()], bounds, estimateTextWidth);
  return { bounds: { x: 0, y: 0, ...bounds }, tiles, arrows, texts, labels };
}

describe.each(
  few([
    [640, 380],
    [1_000, 620],
  ] as const),
)('in a pane of %d × %d', (width, height) => {
  it.each([...charts])(
    '%s has no overlapping states, the initial state at the top, and an arrow for each edge',
    (_, chart) => {
      expect.hasAssertions();
      for (const outline of outlinesOf(chart)) {
        const { bounds, tiles, arrows, labels } = planOf(outline, width, height);
        const rects = [...tiles.values()];
        const all = [...rects, ...labels.filter((label) => label !== undefined)];
        expect(rects[0]?.y).toBe(Math.min(...rects.map(({ y }) => y)));
        expect(all.filter((rect) => all.some((other) => other !== rect && rectsOverlap(rect, other)))).toEqual([]);
        expect(
          all.filter(
            (rect) => !isWithin(rect, bounds) || !isWithin({ x: rect.x + rect.width, y: rect.y + rect.height }, bounds),
          ),
        ).toEqual([]);
        expect(arrows).toHaveLength(outline.edges.length);
        for (const { edge, curve } of arrows) {
          expect(isWithin(curve[0], tiles.get(edge.from) as Rect, 0.1)).toBe(true);
          expect(isWithin(curve[3], tiles.get(edge.to) as Rect, 0.1)).toBe(true);
        }
      }
    },
  );

  it('the arrows of Raft avoid all states and are labelled with their triggers', () => {
    const { tiles, arrows, texts, labels } = planOf(outlinesOf(raft)[0] as ChartOutline, width, height);
    const points = arrows.flatMap((arrow) => arrow.points);
    expect(points.filter((point) => [...tiles.values()].some((tile) => isWithin(point, tile, -2)))).toEqual([]);
    expect(labels).not.toContain(undefined);
    expect(arrows.map(({ edge }, at) => `${edge.from} ${texts[at]} ${edge.to}`.replaceAll('raft.', ''))).toEqual(
      expect.arrayContaining([
        'follower election timeout candidate',
        'candidate has majority leader',
        'candidate AppendEntries or sees higher term follower',
        'leader sees higher term follower',
      ]),
    );
  });
});

it('three-phase commit goes to commit by its usual transitions', () => {
  const labels = ['coordinator', 'participant'].map((role) => {
    const [outline] = outlinesOf(charts.get(`three-phase-commit ${role}`) as Chart);
    const edge = outline?.edges.find(({ from, to }) => from.endsWith('.preCommit') && to.endsWith('.commit'));
    return arrowLabel(edge?.transitions ?? []);
  });
  expect(labels).toEqual(['have all acked +3', 'Commit +6']);
});

it('the overview draws a separate chart for each region of a parallel machine', () => {
  expect(outlinesOf(charts.get('maekawa process') as Chart).map(({ scope }) => scope.key)).toEqual([
    'process',
    'member',
  ]);
});

it.each([1, 5, 12, 50, 400])('%d chips fit in a state, with names of at least 11 pixels or no names', (count) => {
  const area = { x: 10, y: 10, width: 240, height: 130 };
  const { fit, centres } = layoutChips(area, count, { name: 1.9, captions: [40] });
  const chips = centres.map(({ x, y }) => ({ ...fit, x: x - fit.width / 2, y: y - fit.height / 2 }));
  expect(chips).toHaveLength(count);
  expect(
    chips.filter((chip) => !isWithin(chip, area) || chips.some((other) => other !== chip && rectsOverlap(chip, other))),
  ).toEqual([]);
  expect(fit.font >= 11 || (fit.font === 0 && count > 12)).toBe(true);
});
