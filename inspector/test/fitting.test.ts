import { chartOf } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { actorChartPlan, type ChartVariant, firstThatFits } from '../src/model/chart/fit.ts';
import { MIN_LEGIBLE_SCALE, roundedAspectRatio } from '../widgets/chart/fitting.ts';

const group = (...keys: string[]) => ({
  initial: keys[0] as string,
  states: Object.fromEntries(keys.map((key) => [key, {}])),
});
const states = { a: { ...group('x', 'y'), on: { GO: 'b' } }, b: group('x'), c: group('x', 'y', 'z') };
const chart = chartOf(createMachine({ id: 'm', initial: 'a', states }));
const active = ['m', 'm.a', 'm.a.x'];
const actor = { active, shown: active, folded: [], marked: [] };

it.each([
  ['full detail in a large window', { width: 1_700, height: 900 }, 'full'],
  ['all of it as long as its text has 11 pixels', { width: 1_560, height: 900 }, 'full'],
  ['compact detail in a smaller window', { width: 1_540, height: 900 }, 'compact'],
  ['compact detail if it is too tall', { width: 1_700, height: 500 }, 'compact'],
])('a chart opens with %s', async (_, bounds, detail) => {
  const draw = async (variant: ChartVariant) => {
    const size = variant.detail === 'full' ? { width: 1_600, height: 600 } : { width: 800, height: 300 };
    return { ...size, boxes: [], edges: [], dots: [] };
  };
  const fitted = await firstThatFits(chart, actorChartPlan(chart, actor), { bounds, least: MIN_LEGIBLE_SCALE, draw });
  expect(fitted.detail).toBe(detail);
});

it('a chart folds its inactive states, the larger first, before it loses labels or scrolls', () => {
  const { variants, fallback } = actorChartPlan(chart, actor);
  const nameOf = ({ detail, folded, isTerse }: ChartVariant) => [isTerse ? 'terse' : detail, ...folded].join(' ');
  expect(variants.slice(2, 7).map(nameOf)).toEqual([
    'compact',
    'compact m.c',
    'compact m.c m.b',
    'terse m.c m.b',
    'outline',
  ]);
  expect(fallback.folded).toEqual(['m.c', 'm.b']);
});

it('a chart that keeps the next transitions writes them in every variant', () => {
  const { variants, fallback } = actorChartPlan(chart, actor, { keepsNext: true });
  expect(
    [...variants, fallback].filter(({ detail, listed }) => detail !== 'full' && !listed?.includes('m.a#GO[0]')),
  ).toEqual([]);
});

it('a chart is laid out for the aspect ratio of its container, ignoring small changes', () => {
  expect(roundedAspectRatio({ width: 500, height: 900 })).toBeLessThan(0.7);
  expect(roundedAspectRatio({ width: 1_200, height: 500 })).toBeGreaterThan(2);
  expect(roundedAspectRatio({ width: 1_210, height: 500 })).toBe(roundedAspectRatio({ width: 1_200, height: 500 }));
});
