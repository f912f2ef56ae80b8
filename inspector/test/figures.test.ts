import { type Chart, chartOf } from '@synod/protocol';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { placeArrowLabels, routeArrows } from '../page/views/overview/arrows.ts';
import { layoutBoards } from '../page/views/overview/board-layout.ts';
import { layoutTiles } from '../page/views/overview/tiles.ts';
import { activeStates, activeStatesInText, formatStateValue } from '../src/model/chart/active.ts';
import { type Figure, figureLabel, frontEdges, frontFigure, wholeFigure } from '../src/model/chart/figure.ts';
import { stateAtPath } from '../src/model/chart/lookup.ts';
import { type ChartOutline, outlinesOf } from '../src/model/chart/outline.ts';
import { overviewText } from '../src/model/chart/overview-parts.ts';
import { NEUTRAL_HUES, stateHue } from '../src/model/chart/state-hues.ts';
import { estimateTextWidth } from '../src/model/chart/text.ts';

const charts = new Map<string, Chart>(
  specifications.flatMap(({ name, roles }) =>
    Object.entries(roles).map(([role, { machine, view }]) => [`${name}/${role}`, chartOf(machine, view)] as const),
  ),
);

const figuresOf = (chart: Chart, ...visited: string[]): Figure[] =>
  outlinesOf(chart).map((outline) => frontFigure(outline, frontEdges(chart, outline), new Set(visited)));

const arrowsOf = ({ edges }: Figure): string[] =>
  edges.map((edge) => `${edge.from} > ${edge.to}: ${figureLabel(edge)}`);

const hueOf = (chart: Chart, value: unknown) => stateHue(chart, activeStates(chart, value));

const job = createMachine({
  id: 'job',
  initial: 'idle',
  states: {
    idle: { on: { START: 'running', RETRY: 'running', CANCEL: 'failed' } },
    running: {
      initial: 'busy',
      states: { busy: {}, stuck: {} },
      on: { END: 'judging', STOP: 'idle', PAUSE: 'idle', RESET: 'idle' },
    },
    failed: {},
    judging: { always: 'done' },
    done: {},
  },
});

describe('the views of the built-in protocols', () => {
  it.each([...charts])('of %s name only states and transitions that exist', (_, chart) => {
    const { meanings = {}, arrows = {} } = chart.view ?? {};
    const isDrawn = (key: string) =>
      outlinesOf(chart).some((outline) => frontEdges({ ...chart, view: { arrows: { [key]: '' } } }, outline).length);
    expect(Object.keys(meanings).filter((path) => !stateAtPath(chart, path))).toEqual([]);
    expect(Object.keys(arrows).filter((key) => !isDrawn(key))).toEqual([]);
  });

  it.each([
    ['raft/server'],
    ['three-phase-commit/participant', 'three-phase-commit/coordinator'],
    ['two-phase-commit/participant', 'two-phase-commit/coordinator'],
    ['paxos/acceptor', 'paxos/learner', 'paxos/proposer'],
    ['maekawa/process'],
  ])('fit %s and its fellow roles into 760 × 330 pixels, with all labels', (...names) => {
    const figures = names.flatMap((name) => figuresOf(charts.get(name) as Chart));
    const counts = figures.map(({ states }) => states.length);
    const sizes = layoutBoards(counts, { width: 760, height: 330 }, 17);
    const area = sizes.reduce((sum, { width, height }) => sum + width * (height + 17), 0);
    expect(Math.floor(area)).toBeLessThanOrEqual(760 * 330);
    for (const [at, size] of sizes.entries()) {
      const figure = figures[at] as Figure;
      const tiles = layoutTiles(figure, size);
      const arrows = routeArrows(figure.edges, tiles, size);
      const texts = arrows.map(({ edge }) => edge.label as string);
      const labels = placeArrowLabels(arrows, texts, [...tiles.values()], size, estimateTextWidth);
      expect(texts.filter((_, place) => !labels[place])).toEqual([]);
    }
  });

  it('show a failed process in red, and a commit in green', () => {
    expect(hueOf(charts.get('phi-accrual/detector') as Chart, 'failed')).toBe('hue-bad-0');
    expect(hueOf(charts.get('three-phase-commit/participant') as Chart, 'commit')).toBe('hue-good-0');
  });
});

describe('the colour of a state', () => {
  it('is neutral without a meaning, whatever its name, and differs from those of its siblings', () => {
    const chart = chartOf(job);
    expect(chart.root.states.map(({ key }) => hueOf(chart, key))).toEqual(NEUTRAL_HUES.slice(0, 5));
  });

  it('comes from the innermost meaning, in another shade for each state', () => {
    const chart = chartOf(job, { meanings: { failed: 'bad', running: 'active', 'running.stuck': 'bad' } });
    const values = ['failed', { running: 'busy' }, { running: 'stuck' }];
    expect(values.map((value) => hueOf(chart, value))).toEqual(['hue-bad-0', 'hue-active-0', 'hue-bad-1']);
  });

  it('is green for a healthy state, unless that has another meaning', () => {
    const health = { missing: 'No job', states: ['running'] };
    expect(hueOf(chartOf(job, { health }), { running: 'busy' })).toBe('hue-good-0');
    expect(hueOf(chartOf(job, { health, meanings: { running: 'active' } }), { running: 'busy' })).toBe('hue-active-0');
  });

  it('of a parallel machine is that of its first region', () => {
    const chart = charts.get('maekawa/process') as Chart;
    const value = { member: 'locked', process: 'critical' };
    expect(activeStatesInText(chart, formatStateValue(value))).toEqual(activeStates(chart, value));
    expect(hueOf(chart, value)).toBe('hue-good-0');
    expect(hueOf({ ...chart, view: {} }, value)).toBe(NEUTRAL_HUES[2]);
  });
});

describe('the arrows of a figure', () => {
  const chart = chartOf(job, { arrows: { 'idle > running': 'starts', 'running > judging > done': 'ends' } });
  const front = ['job.idle > job.running: starts', 'job.running > job.done: ends'];

  it('are those of the view, and those of other states that were entered', () => {
    expect(figuresOf(chart).map(({ states }) => states.map(({ key }) => key))).toEqual([['idle', 'running', 'done']]);
    expect(figuresOf(chart).flatMap(arrowsOf)).toEqual(front);
    expect(figuresOf(chart, 'job.failed').flatMap(arrowsOf)).toEqual([...front, 'job.idle > job.failed: CANCEL']);
  });

  it('keep their labels among all arrows', () => {
    const outline = outlinesOf(chart)[0] as ChartOutline;
    const all = arrowsOf(wholeFigure(outline, frontEdges(chart, outline)));
    expect(all).toHaveLength(outline.edges.length);
    expect(all).toContain(front[0]);
  });

  it('name their events without a view', () => {
    expect(figuresOf(chartOf(job)).flatMap(arrowsOf)).toEqual(
      expect.arrayContaining(['job.idle > job.running: START or RETRY', 'job.running > job.idle: STOP or others']),
    );
  });

  it("name their events in the outline of a protocol's node, and in that of an app", () => {
    const transitions = chart.root.states[0]?.transitions.slice(0, 2) ?? [];
    expect([chart, chartOf(job)].map((each) => overviewText(each, transitions))).toEqual([
      'START or RETRY',
      'START or RETRY',
    ]);
  });

  it('name the trigger of a step that is not the usual one', () => {
    const edge = figuresOf(charts.get('raft/server') as Chart)[0]?.edges.find(({ from }) => from === 'raft.leader');
    const labelAfter = (guard: string) =>
      edge && figureLabel(edge, [edge.transitions.find((each) => each.guard === guard)?.ref ?? '']);
    expect(['seesHigherTerm', 'isRemoved'].map(labelAfter)).toEqual(['finds a higher term', 'is removed']);
  });
});

it.each([
  { meanings: { nowhere: 'good', idle: 'constructor' }, arrows: { 'idle > done': 'x', 'a > b': 'x', idle: 'x' } },
  { meanings: 'good', arrows: { 'idle > running': 7, 'idle > running > idle': 'x' }, health: { states: [null] } },
  { meanings: null, arrows: [] },
])('a view with wrong keys or shapes is ignored: %j', (view) => {
  const chart = chartOf(job, view as never);
  expect(figuresOf(chart)).toEqual(outlinesOf(chart));
  expect(hueOf(chart, 'idle')).toBe('hue-0');
});
