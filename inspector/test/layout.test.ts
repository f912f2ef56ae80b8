/** @module-tag exhaustive */

import { type Chart, chartOf } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import elkjs from 'elkjs/lib/elk.bundled.js';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { layoutDefects } from '../src/model/chart/defects.ts';
import type { ChartDetail, Drawing, Point, Rect } from '../src/model/chart/drawing.ts';
import type { Elk } from '../src/model/chart/elk.ts';
import { layoutChart } from '../src/model/chart/layout.ts';
import { statesIn } from '../src/model/chart/states.ts';
import { estimateTextWidth } from '../src/model/chart/text.ts';
import { allCharts } from './support/all-charts.ts';

const elk = new elkjs.default();
const draw = (chart: Chart, detail: ChartDetail = 'full') =>
  layoutChart(chart, { elk, measure: estimateTextWidth, detail });

/** All transitions in a drawing: on an edge, in a row, or hidden in a state. */
const drawnRefs = ({ boxes, edges }: Drawing): Set<string> =>
  new Set([
    ...edges.flatMap((edge) => edge.refs),
    ...boxes.flatMap((box) => [...box.hidden, ...box.rows.flatMap((row) => row.ref ?? [])]),
  ]);

const contains = (outer: Rect, inner: Rect): boolean =>
  outer.x <= inner.x &&
  outer.y <= inner.y &&
  outer.x + outer.width >= inner.x + inner.width &&
  outer.y + outer.height >= inner.y + inner.height;

const apart = (a: Rect, b: Rect): boolean =>
  a.x + a.width <= b.x || b.x + b.width <= a.x || a.y + a.height <= b.y || b.y + b.height <= a.y;

/** Whether a point lies on the border of a box, give or take a pixel. */
const touches = (point: Point | undefined, box: Rect | undefined): boolean => {
  if (!point || !box) return false;
  const within = contains({ x: box.x - 1, y: box.y - 1, width: box.width + 2, height: box.height + 2 }, dotAt(point));
  return (
    within && !contains({ x: box.x + 2, y: box.y + 2, width: box.width - 4, height: box.height - 4 }, dotAt(point))
  );
};
const dotAt = ({ x, y }: Point): Rect => ({ x, y, width: 0, height: 0 });

/** Checks the invariants of a drawing of `chart`. */
function expectSound(chart: Chart, drawing: Drawing): void {
  expect(layoutDefects(drawing)).toEqual([]);
  const states = statesIn(chart.root);
  const box = new Map(drawing.boxes.map((each) => [each.id, each]));
  expect([...box.keys()].sort()).toEqual(states.map(({ id }) => id).sort());
  for (const { id, width, rows } of drawing.boxes)
    for (const row of rows) expect(row.x + row.width, `the rows of ${id} lie in it`).toBeLessThanOrEqual(width);
  const refs = drawnRefs(drawing);
  for (const { transitions } of states) for (const { ref } of transitions) expect(refs).toContain(ref);
  for (const state of states) {
    const own = box.get(state.id) as Rect & { header: number };
    const children = state.states.flatMap(({ id }) => box.get(id) ?? []);
    for (const [index, child] of children.entries()) {
      expect(contains(own, child), `${child.id} lies in ${state.id}`).toBe(true);
      expect(child.y, `${child.id} lies below the title of ${state.id}`).toBeGreaterThanOrEqual(own.y + own.header);
      for (const other of children.slice(index + 1))
        expect(apart(child, other), `${child.id} and ${other.id} lie apart`).toBe(true);
    }
    if (state.kind === 'compound') expect(drawing.dots.map(({ of }) => of)).toContain(state.id);
  }
  for (const { kind, from, to, points } of drawing.edges) {
    const source = box.get(from) as Rect;
    const target = box.get(to) as Rect;
    // An edge from an initial dot or an ancestor's border starts inside its source.
    const inside = kind === 'initial' || (from !== to && contains(source, target));
    if (!inside) expect(touches(points[0], source), `the line ${from} -> ${to} begins at its source`).toBe(true);
    expect(touches(points.at(-1), target), `the line ${from} -> ${to} ends at its target`).toBe(true);
  }
  const page = { x: 0, y: 0, width: drawing.width, height: drawing.height };
  for (const { points, label } of drawing.edges)
    for (const rect of [...points.map((point) => ({ ...point, width: 0, height: 0 })), ...(label ? [label] : [])])
      expect(contains(page, rect), 'lines and labels lie within the drawing').toBe(true);
}

/** Each transition has one row. Without an edge, the row links to its target. */
function expectEachTransitionOnce(chart: Chart, { boxes, edges }: Drawing): void {
  const shown = [
    ...boxes.flatMap(({ id, rows }) => rows.map((row) => ({ row, from: id, to: id }))),
    ...edges.flatMap(({ from, to, label }) => (label?.rows ?? []).map((row) => ({ row, from, to }))),
  ];
  const states = statesIn(chart.root);
  for (const { id, transitions } of states)
    for (const { ref, targets } of transitions) {
      const places = shown.filter(({ row }) => row.ref === ref);
      expect(
        places.map(({ from }) => from),
        ref,
      ).toEqual([id]);
      for (const target of targets.filter((each) => each !== places[0]?.to)) {
        expect(
          places[0]?.row.spans.map(({ state }) => state),
          ref,
        ).toContain(target);
      }
    }
}

const every = await allCharts();
const charts = Object.fromEntries(every) as Record<string, Chart> & {
  raftLike: Chart;
  parallel: Chart;
  hostile: Chart;
};

const drawings = new Map<string, Promise<Drawing>>();

/** Lays out a chart, with caching. */
function drawn(name: string, chart: Chart, detail: ChartDetail) {
  const key = `${detail} ${name}`;
  const known = drawings.get(key);
  if (known) return known;
  const made = draw(chart, detail);
  drawings.set(key, made);
  return made;
}

describe.each(Object.entries(charts))('the chart %s', (name, chart) => {
  it.each(few(['full', 'compact'] as const))('is drawn without defects: %s', async (detail) => {
    expectSound(chart, await drawn(name, chart, detail));
  });

  it('shows each transition exactly once', async () => {
    expectEachTransitionOnce(chart, await drawn(name, chart, 'full'));
  });

  it('has each initial state at the top', async () => {
    const { boxes } = await drawn(name, chart, 'full');
    const boxOf = (id: string | undefined) => boxes.find((box) => box.id === id) as Rect;
    for (const { id, initial, states } of statesIn(chart.root).filter(({ kind }) => kind === 'compound')) {
      const first = boxOf(initial);
      const all = states.map((state) => boxOf(state.id));
      const isTop = all.every(({ y, height }) => y + height > first.y);
      expect(isTop, id).toBe(true);
    }
  });

  it('needs no fallback: each state whose children have transitions between them has edges', async () => {
    const { edges } = await drawn(name, chart, 'full');
    for (const { id, states } of statesIn(chart.root).filter(({ kind }) => kind === 'compound')) {
      const ids = states.map((child) => child.id);
      const isLinked = states.some(({ transitions }) =>
        transitions.some(({ targets }) => ids.includes(targets[0] ?? '')),
      );
      if (isLinked)
        expect(
          edges.filter(({ from, label }) => label && ids.includes(from)),
          id,
        ).not.toEqual([]);
    }
  });
});

it.each(['raftLike', 'parallel', 'nested'])('the chart %s is drawn the same every time', async (name) => {
  const chart = charts[name] as Chart;
  expect(await draw(chart)).toEqual(await drawn(name, chart, 'full'));
});

describe('a chart drawing', () => {
  it('gathers the transitions between the same two states in one label', async () => {
    const { edges } = await draw(charts.raftLike);
    const line = edges.filter(({ from, to }) => from === 'roles.leader' && to === 'roles.follower');
    expect(line).toHaveLength(1);
    expect(line[0]?.label?.rows.map((row) => row.spans[0]?.text)).toEqual(['LeaseLost', 'TransferLeadership']);
  });

  it('labels delayed transitions with their delay and a clock, and eventless ones with "always"', async () => {
    const { edges } = await draw(charts.raftLike);
    const rows = edges.flatMap(({ label }) => label?.rows ?? []);
    const timer = rows.find(({ ref }) => ref?.startsWith('roles.follower#xstate.after'));
    expect(timer).toMatchObject({ kind: 'after', icon: 'clock', spans: [{ text: 'electionTimeout' }] });
    expect(rows.find(({ kind }) => kind === 'always')).toMatchObject({
      icon: 'bolt',
      spans: [{ text: 'always' }, { text: '[hasMajority]' }],
    });
  });

  it('writes a transition out of a parallel region as a row, with a dotted line to its target', async () => {
    const { boxes, edges } = await draw(charts.parallel);
    const joint = boxes.find(({ id }) => id === 'engine.running.membership.joint');
    expect(joint?.rows.map((row) => [row.icon, row.spans.find(({ state }) => state)?.text])).toContainEqual([
      'out',
      '→ stopped',
    ]);
    expect(edges).toContainEqual(
      expect.objectContaining({ kind: 'hint', from: 'engine.running', to: 'engine.stopped' }),
    );
  });

  it('truncates long names', async () => {
    const { width } = await draw(charts.hostile);
    expect(width).toBeLessThan(1_600);
  });

  it('has a moderate aspect ratio, by using the better of two directions', async () => {
    const { width, height } = await draw(charts.raftLike, 'compact');
    expect(Math.max(width / height, height / width)).toBeLessThan(3);
  });
});

it('a label shows the order of branches, and calls a last one without a guard "else"', async () => {
  const to = (guard: string) => ({ target: 'leader', guard, actions: 'announce' });
  const candidate = {
    always: to('hasMajority'),
    on: { VOTE: [to('isLast'), to('isAlone')], APPOINT: [to('isKnown'), { target: 'leader' }] },
  };
  const machine = createMachine({ initial: 'candidate', states: { candidate, leader: {} } });
  const { edges } = await draw(chartOf(machine), 'compact');
  const rows = edges.flatMap(({ label }) => label?.rows ?? []);
  expect(rows.map(({ spans }) => spans.map(({ text }) => text).join(' ')).sort()).toEqual([
    'APPOINT 1 [isKnown]',
    'APPOINT 2 else',
    'VOTE 1 [isLast]',
    'VOTE 2 [isAlone]',
    'always [hasMajority]',
  ]);
});

describe('a chain of twenty states', () => {
  const steps = Array.from({ length: 20 }, (_, at) => [
    `s${at}`,
    { on: { NEXT: `s${(at + 1) % 20}`, FAIL: 'failed' } },
  ]);
  const chart = chartOf(
    createMachine({ id: 'm', initial: 's0', states: { ...Object.fromEntries(steps), failed: {} } }),
  );
  const sourcesOf = async (event: string) =>
    (await drawn('chain', chart, 'full')).edges.flatMap(({ from, refs }) => (refs[0]?.includes(event) ? from : []));

  it('has no edge to a target that all states share', async () => {
    expect(await sourcesOf('FAIL')).toEqual([]);
  });

  it('has an edge for each step, but a row for the long way back', async () => {
    expect(await sourcesOf('NEXT')).toEqual(steps.slice(0, -1).map(([key]) => `m.${key}`));
    expectEachTransitionOnce(chart, await drawn('chain', chart, 'full'));
  });
});

it('gives ELK no edge that must pass many states, and writes it as a row', async () => {
  const length = 40;
  const states = Array.from({ length }, (_, at) => {
    const on = { NEXT: `s${(at + 1) % length}`, NEAR: `s${Math.max(0, at - 2)}`, FAR: `s${(at + 20) % length}` };
    return [`s${at}`, { on }];
  });
  const chart = chartOf(createMachine({ id: 'm', initial: 's0', states: Object.fromEntries(states) }));
  const counts: number[] = [];
  const real: Elk = elk;
  const counting: Elk = {
    layout(graph) {
      counts.push(graph.edges?.length ?? 0);
      return real.layout(graph);
    },
  };
  const drawing = await layoutChart(chart, { elk: counting, measure: estimateTextWidth, detail: 'full' });
  expect(Math.max(...counts)).toBeLessThanOrEqual(2 * length + 1);
  expect(drawing.edges.length).toBeGreaterThan(1.9 * length);
  expectEachTransitionOnce(chart, drawing);
});

describe('when ELK fails', () => {
  const failing = { layout: () => Promise.reject(new Error('no layout')) };
  it.each(Object.entries(charts))(
    'the chart %s is drawn without edges but still lists every transition',
    async (_, chart) => {
      const drawing = await layoutChart(chart, { elk: failing, measure: estimateTextWidth, detail: 'full' });
      expect(layoutDefects(drawing)).toEqual([]);
      const refs = drawnRefs(drawing);
      for (const { transitions } of statesIn(chart.root))
        for (const { ref } of transitions) expect(refs).toContain(ref);
    },
  );
});

describe('the check for layout defects', () => {
  const sound = () => draw(charts.raftLike);
  it.each<[string, (drawing: Drawing) => Drawing['edges']]>([
    ['has no course', ({ edges }) => edges.map((edge, index) => (index === 3 ? { ...edge, points: [] } : edge))],
    [
      'is nowhere',
      ({ edges }) => edges.map((edge) => ({ ...edge, points: [...edge.points, { x: Number.NaN, y: 0 }] })),
    ],
    [
      'covers roles.candidate',
      ({ edges, boxes }) =>
        moveLabels(
          edges,
          boxes.find(({ key }) => key === 'candidate'),
        ),
    ],
    ['covers that of', ({ edges }) => moveLabels(edges, { x: 0, y: 0 })],
    ['covers the title of roles', ({ edges }) => moveLabels(edges, { x: 4, y: 4 })],
    [
      'does not touch',
      ({ edges }) =>
        edges.map((edge) => ({
          ...edge,
          points: [
            { x: 0, y: 0 },
            { x: 0, y: 9 },
          ],
        })),
    ],
    ['has a slanted part', ({ edges, width, height }) => crossAll(edges, width, height)],
    ['runs through', ({ edges, width, height }) => crossAll(edges, width, height)],
  ])('finds a line or label that %s', async (fault, spoil) => {
    const drawing = await sound();
    expect(layoutDefects({ ...drawing, edges: spoil(drawing) }).join('\n')).toContain(fault);
  });
});

const moveLabels = (edges: Drawing['edges'], to: Point = { x: 0, y: 0 }): Drawing['edges'] =>
  edges.map((edge) => (edge.label ? { ...edge, label: { ...edge.label, x: to.x, y: to.y } } : edge));

const crossAll = (edges: Drawing['edges'], x: number, y: number): Drawing['edges'] =>
  edges.map((edge) => ({
    ...edge,
    points: [
      { x: 0, y: 0 },
      { x, y },
    ],
  }));

describe('any chart', () => {
  it('is drawn without defects, and shows each transition exactly once', async () => {
    const target = fc.oneof(fc.nat(29), fc.nat(2));
    const shape = fc.array(
      fc.record({
        parent: fc.option(fc.nat(29)),
        to: fc.array(target, { maxLength: 3 }),
        wide: fc.nat(3),
        remembers: fc.boolean(),
      }),
      {
        minLength: 2,
        maxLength: 30,
        size: 'max',
      },
    );
    await fc.assert(
      fc.asyncProperty(shape, async (states) => {
        const chart = chartOf(random(states));
        const drawing = await draw(chart);
        expectSound(chart, drawing);
        expectEachTransitionOnce(chart, drawing);
      }),
      { numRuns: 25 },
    );
  });
});

interface Shape {
  readonly parent: number | null;
  readonly to: readonly number[];
  /** The state is parallel if this is 0. */
  readonly wide: number;
  /** Whether a compound state has a history child, which incoming transitions then target. */
  readonly remembers: boolean;
}

/** Builds a machine from a list of states in which parents precede children. */
function random(states: readonly Shape[]) {
  const children = (of: number | undefined): number[] =>
    states.flatMap(({ parent }, index) =>
      (parent === null || parent >= index ? undefined : parent) === of ? [index] : [],
    );
  const remembers = (index: number): boolean => states[index]?.remembers === true && children(index).length > 0;
  const config = (index: number): object => {
    const targets = (states[index]?.to ?? []).map((to) => to % states.length);
    const on = Object.fromEntries(
      targets.map((to, place) => [
        `Event${place}`,
        [{ guard: 'isOdd', target: remembers(to) ? `#h${to}` : `#s${to}` }, { actions: 'count' }].slice(
          0,
          1 + (to % 2),
        ),
      ]),
    );
    return { id: `s${index}`, on, ...inner(index) };
  };
  const inner = (of: number | undefined): object => {
    const keys = children(of);
    if (keys.length === 0) return {};
    const kind = of !== undefined && states[of]?.wide === 0 ? { type: 'parallel' } : { initial: `s${keys[0]}` };
    const history = of !== undefined && remembers(of) ? { h: { type: 'history', id: `h${of}` } } : {};
    return { ...kind, states: { ...Object.fromEntries(keys.map((key) => [`s${key}`, config(key)])), ...history } };
  };
  return createMachine({ id: 'random', ...inner(undefined) });
}

describe('a folded state', () => {
  const chart = charts.parallel;
  const state = 'engine.running';
  const folded = () =>
    layoutChart(chart, { elk, measure: estimateTextWidth, detail: 'full', folded: new Set([state]) });

  it('hides its children and keeps its incoming and outgoing edges', async () => {
    const drawing = await folded();
    expect(layoutDefects(drawing)).toEqual([]);
    expect(drawing.boxes.map(({ id }) => id)).toEqual(['engine', state, 'engine.crashed', 'engine.stopped']);
    expect(drawing.boxes.find(({ id }) => id === state)).toMatchObject({ folded: 10, folds: true });
    const lines = drawing.edges.map(({ from, to }) => `${from} -> ${to}`);
    for (const [from, to] of [
      ['running', 'crashed'],
      ['crashed', 'running'],
      ['running', 'stopped'],
    ])
      expect(lines).toContain(`engine.${from} -> engine.${to}`);
  });

  it('keeps a reference to every transition, so that each can be highlighted', async () => {
    const refs = drawnRefs(await folded());
    for (const { transitions } of statesIn(chart.root)) for (const { ref } of transitions) expect(refs).toContain(ref);
  });

  it('is drawn correctly for any state of any chart', async () => {
    for (const each of every.values()) {
      const ids = statesIn(each.root).filter(({ states }) => states.length > 0);
      const all = new Set(ids.map(({ id }) => id));
      const drawing = await layoutChart(each, { elk, measure: estimateTextWidth, detail: 'full', folded: all });
      expect(layoutDefects(drawing)).toEqual([]);
      const refs = drawnRefs(drawing);
      for (const { transitions } of statesIn(each.root)) for (const { ref } of transitions) expect(refs).toContain(ref);
    }
  });
});

describe('a chart with history and invocations', () => {
  const of = (config: object) => draw(chartOf(createMachine({ id: 'm', ...config })));

  it('shows history states, their default targets, and the logic of invoked actors', async () => {
    const { boxes, edges } = await of({
      initial: 'a',
      states: {
        a: {
          initial: 'one',
          invoke: { src: 'worker', onDone: 'b' },
          states: {
            one: {},
            two: {},
            last: { type: 'history', target: 'two' },
            all: { type: 'history', history: 'deep' },
          },
        },
        b: { on: { BACK: 'a.last', ALL: 'a.all' } },
      },
    });
    const byKey = new Map(boxes.map((box) => [box.key, box]));
    expect([byKey.get('last')?.history, byKey.get('all')?.history]).toEqual(['shallow', 'deep']);
    expect(edges.filter(({ kind }) => kind === 'otherwise').map(({ from, to }) => [from, to])).toEqual([
      ['m.a.last', 'm.a.two'],
    ]);
    expect(byKey.get('a')?.rows.find(({ kind }) => kind === 'invoke')).toMatchObject({
      icon: 'invoke',
      spans: [{ text: 'worker' }],
    });
    const done = edges.flatMap(({ label }) => label?.rows ?? []).find(({ kind }) => kind === 'done');
    expect(done?.spans[0]?.text).toBe('worker done');
  });

  it('shows the history of a parallel state as a symbol, not as a region', async () => {
    const region = { initial: 'one', states: { one: {}, two: {} } };
    const chart = chartOf(
      createMachine({
        id: 'm',
        initial: 'a',
        states: {
          a: { type: 'parallel', states: { last: { type: 'history', history: 'deep' }, left: region, right: region } },
          b: { on: { BACK: 'a.last' } },
        },
      }),
    );
    const drawing = await draw(chart);
    expectSound(chart, drawing);
    const last = drawing.boxes.find(({ key }) => key === 'last');
    expect(last).toMatchObject({ region: false, width: last?.height });
    const a = drawing.boxes.find(({ key }) => key === 'a');
    expect(drawing.boxes.filter(({ region }) => region).map(({ key }) => key)).toEqual(['left', 'right']);
    expect((last?.width ?? 0) * 4).toBeLessThan(a?.width ?? 0);
  });
});
