import { describe, expect, it } from 'vitest';
import { curveBetween, placeNodes, pointOnCurve } from '../page/views/topology/geometry.ts';
import { placeLinkLabels } from '../page/views/topology/link-labels.ts';
import { faultsLabel, latencyClass, linkSummary, trafficText } from '../page/views/topology/link-text.ts';
import { displayedStroke, partitionSides } from '../page/views/topology/partition-stroke.ts';
import { type MessageColumns, trafficOf } from '../page/views/topology/traffic.ts';
import { noFaults } from '../src/model/system/controls.ts';

interface Row {
  readonly at: number;
  readonly kind: string;
  readonly from: string;
  readonly to: string;
  readonly link?: number;
}

const send = (at: number, from: string, to: string, link = -1): Row => ({ at, kind: 'send', from, to, link });
const end = (at: number, kind: 'deliver' | 'drop', from: string, to: string, link: number): Row => ({
  at,
  kind,
  from,
  to,
  link,
});

/** Builds the columns of a trace store. */
const columns = (rows: readonly Row[], first = 0): MessageColumns => {
  const row = (index: number) => rows[index - first] as Row;
  return {
    first,
    length: first + rows.length,
    at: (index) => row(index).at,
    kind: (index) => row(index).kind,
    actor: (index) => (row(index).kind === 'send' ? `a@${row(index).from}` : `a@${row(index).to}`),
    other: (index) => (row(index).kind === 'send' ? `a@${row(index).to}` : `a@${row(index).from}`),
    link: (index) => row(index).link ?? -1,
  };
};

describe('link traffic', () => {
  const records = columns([
    send(0, 'n1', 'n2', 2),
    send(1, 'n1', 'n2', 3),
    end(4, 'deliver', 'n1', 'n2', 0),
    end(11, 'deliver', 'n1', 'n2', 1),
    end(12, 'deliver', 'n1', 'n2', 1),
    send(13, 'n2', 'n1', 6),
    end(20, 'drop', 'n2', 'n1', 5),
    send(21, 'n2', 'n1'),
    send(22, 'n1', 'n1', 9),
    end(23, 'deliver', 'n1', 'n1', 8),
  ]);

  it('is counted between actors if there is only one node', () => {
    const row = (kind: string, actor: string, other: string, link: number) => ({ kind, actor, other, link });
    const rows = [
      row('send', 'shop@app', 'stock@app', 1),
      row('deliver', 'stock@app', 'shop@app', 0),
      row('send', 'stock@app', 'stock@app', -1),
    ];
    const within: MessageColumns = {
      first: 0,
      length: rows.length,
      at: (index) => index,
      kind: (index) => rows[index]?.kind ?? '',
      actor: (index) => rows[index]?.actor ?? '',
      other: (index) => rows[index]?.other ?? '',
      link: (index) => rows[index]?.link ?? -1,
    };
    expect(trafficOf(within, rows.length, 1_000).links.size).toBe(0);
    expect([...trafficOf(within, rows.length, 1_000, 'actor').links.values()]).toEqual([
      { from: 'shop@app', to: 'stock@app', sent: 1, delivered: 1, lost: 0, twice: 0, inFlight: 0, latencyMs: 1 },
    ]);
  });

  it('counts sent, delivered, duplicated, lost and in-flight messages in each direction', () => {
    const { links } = trafficOf(records, records.length, 1_000);
    expect([...links.values()]).toEqual(
      expect.arrayContaining([
        { from: 'n1', to: 'n2', sent: 2, delivered: 2, lost: 0, twice: 1, inFlight: 0, latencyMs: 10 },
        { from: 'n2', to: 'n1', sent: 2, delivered: 0, lost: 1, twice: 0, inFlight: 1, latencyMs: undefined },
      ]),
    );
    expect(links.size).toBe(2);
  });

  it('ignores records after the cursor', () => {
    const { links } = trafficOf(records, 3, 1_000);
    expect([...links.values()]).toMatchObject([{ sent: 2, delivered: 1, inFlight: 1, latencyMs: 4 }]);
  });

  it('counts only messages in the time window, and bases rates on the part that has records', () => {
    const { links, spanMs } = trafficOf(records, records.length, 10);
    expect([...links.values()]).toMatchObject([{ from: 'n2', sent: 2 }]);
    expect(spanMs).toBe(10);
    expect(trafficOf(records, records.length, 1_000).spanMs).toBe(23);
  });

  it.each([
    { what: 'no records', of: columns([]), until: 0 },
    { what: 'none before the place', of: records, until: 0 },
  ])('with $what is empty', ({ of, until }) => {
    expect(trafficOf(of, until, 1_000).links.size).toBe(0);
  });

  it('ignores a delivery whose send was evicted, and counts one recorded before its send', () => {
    const kept = columns(
      [end(5, 'deliver', 'n1', 'n2', 40), end(6, 'deliver', 'n2', 'n1', 102), send(7, 'n2', 'n1', 101)],
      100,
    );
    const { links } = trafficOf(kept, kept.length, 1_000);
    expect([...links.values()]).toMatchObject([{ from: 'n2', sent: 1, delivered: 1, latencyMs: 0 }]);
  });
});

describe('the topology layout', () => {
  const names = (count: number) => Array.from({ length: count }, (_, at) => `n${at + 1}`);

  it.each([1, 2, 3, 5, 9, 50, 100])('%i nodes fit in the diagram without overlapping', (count) => {
    const { at, radius } = placeNodes(names(count), 700, 500);
    const points = [...at.values()];
    for (const [index, { x, y }] of points.entries()) {
      expect(x >= radius && x <= 700 - radius && y >= radius && y <= 500 - radius).toBe(true);
      for (const other of points.slice(index + 1)) {
        expect(Math.hypot(other.x - x, other.y - y)).toBeGreaterThan(2 * radius - 0.5);
      }
    }
    expect(points).toHaveLength(count);
  });

  it('the two directions of a link do not overlap', () => {
    const a = { x: 0, y: 0 };
    const b = { x: 200, y: 0 };
    const there = pointOnCurve(curveBetween(a, b, 20), 0.5);
    const back = pointOnCurve(curveBetween(b, a, 20), 0.5);
    expect(there.y - back.y).toBeGreaterThan(12);
  });
});

describe('link labels', () => {
  it.each([4, 5])('do not overlap when %i nodes all talk to one', (count) => {
    const nodes = Array.from({ length: count }, (_, at) => `n${at + 1}`);
    const { at, radius } = placeNodes(nodes, 560, 480);
    const others = nodes.filter((node) => node !== 'n3');
    const pairs = others.flatMap((node) => [
      [node, 'n3'],
      ['n3', node],
    ]);
    const plates = placeLinkLabels(
      pairs.map(([from, to]) => ({
        curve: curveBetween(at.get(from as string) as never, at.get(to as string) as never, radius),
        width: 84,
        height: 15,
      })),
      [],
    ).filter((place) => place !== undefined);
    expect(plates).toHaveLength(pairs.length);
    for (const [index, { x, y }] of plates.entries())
      for (const other of plates.slice(0, index))
        expect(Math.abs(other.x - x) >= 84 || Math.abs(other.y - y) >= 15, `${index}`).toBe(true);
  });
});

it('are omitted if there is no free position', () => {
  const curve = curveBetween({ x: 0, y: 0 }, { x: 200, y: 0 }, 20);
  const plate = { curve, width: 60, height: 15 };
  expect(placeLinkLabels([plate], [{ x: 100, y: 0, width: 100, height: 90 }])).toEqual([undefined]);
  expect(placeLinkLabels([plate, plate, plate, plate], []).map((place) => place !== undefined)).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

describe('drawing a partition', () => {
  // n1 above, n2 to the right, n3 below, n4 to the left.
  const places = placeNodes(['n1', 'n2', 'n3', 'n4'], 600, 600);
  const { x: middle, y: top } = places.at.get('n1') as { x: number; y: number };
  const path = (...points: readonly (readonly [number, number])[]) => points.map(([x, y]) => ({ x, y }));
  const down = path([330, 10], [335, 300], [330, 590]);
  const about = path(
    [middle - 60, top - 40],
    [middle + 60, top - 40],
    [middle + 60, top + 60],
    [middle - 60, top + 60],
    [middle - 60, top],
  );
  const reversed = (points: typeof down) => points.toReversed();

  it.each([
    ['a line separates the nodes on its two sides', down, [['n2'], ['n1', 'n3', 'n4']]],
    ['the drawing direction does not matter', reversed(down), [['n1', 'n3', 'n4'], ['n2']]],
    ['a loop separates the nodes inside from those outside', about, [['n1'], ['n2', 'n3', 'n4']]],
    ['the drawing direction does not matter', reversed(about), [['n1'], ['n2', 'n3', 'n4']]],
    ['a line with all nodes on one side does nothing', path([1, 0], [1, 600]), undefined],
    ['a very short line is ignored', path([330, 10], [330, 15]), undefined],
    ['nor is a point', path([330, 10]), undefined],
    ['an empty loop does nothing', path([280, 280], [320, 280], [320, 320], [280, 320], [280, 281]), undefined],
    ['a loop around all nodes does nothing', path([0, 0], [600, 0], [600, 600], [0, 600], [0, 10]), undefined],
    ['a line drawn there and back counts as an empty loop', path([330, 10], [330, 590], [330, 12]), undefined],
  ])('%s', (_, line, sides) => expect(partitionSides(places, line)).toEqual(sides));

  it('a short line is extended across the diagram, and a loop is unchanged', () => {
    expect(displayedStroke(path([10, 0], [14, 1], [20, 0]), 100)).toEqual(path([-90, 0], [120, 0]));
    expect(displayedStroke(about, 100)).toBe(about);
  });
});

describe('link descriptions', () => {
  it.each([
    [undefined, undefined],
    [0, 0],
    [1, 1],
    [99, 2],
    [5_000, 4],
  ])('a latency of %s is in class %s', (ms, at) => {
    expect(latencyClass(ms)).toBe(at);
  });

  it('include all statistics and faults', () => {
    const link = { from: 'n1', to: 'n2', sent: 20, delivered: 17, lost: 2, twice: 1, inFlight: 1, latencyMs: 3 };
    const faults = {
      ...noFaults,
      groups: [['n1'], ['n2']],
      links: [{ kind: 'drop', chance: 0.3 } as const, { kind: 'delay', from: ['n2'], addMs: [1, 2] } as const],
    };
    expect(linkSummary('n1', 'n2', link, faults, { ms: 2_000, unit: 'ms' })).toBe(
      'n1 → n2: 10/s sent, median latency 3 ms, 1 in flight, 2 lost, 1 duplicated, partitioned, drop 30 %',
    );
    expect(faultsLabel(faults.links)).toBe('drop 30 %, +1–2 ms');
    expect(trafficText(7, { ms: 10, unit: 'step' })).toBe('7');
  });
});
