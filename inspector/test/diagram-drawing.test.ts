import type { TraceRecord } from '@synod/protocol';
import { expect, it } from 'vitest';
import type { DiagramSelection } from '../src/model/spacetime/frame.ts';
import { spacetimeSvg } from '../src/model/spacetime/picture.ts';
import { type DiagramSettings, defaultSettings } from '../src/model/spacetime/settings.ts';
import { SpaceTime } from '../src/model/spacetime/spacetime.ts';
import { runOf, storeOf } from './support/runs.ts';

const NODES = [0, 1, 2, 3, 4];
/** The first five records give each node its lane. */
const run = (...acts: Parameters<typeof runOf>[0]) =>
  runOf([...NODES.map((node) => ['step', node, 0] as const), ...acts], { nodes: 5 });

function draw(records: TraceRecord[], shown: Partial<DiagramSelection> = {}) {
  const diagram = new SpaceTime(storeOf(records), { unit: 'step', settings: { ...defaultSettings, axis: 'order' } });
  diagram.shown = { ...diagram.shown, cursor: undefined, ...shown };
  diagram.isOver = true;
  diagram.resize(800, 600);
  diagram.grow();
  diagram.fit();
  const svg = spacetimeSvg(diagram, String, { width: 800, height: 600 });
  const texts = new Map([...svg.matchAll(/<text x="(.*?)".*>(.*)<\/text>/g)].map(([, x, text]) => [text, Number(x)]));
  const first = texts.get('n1') as number;
  const second = texts.get('n2') as number;
  const laneAt = (x: unknown) => 1 + (Number(x) - first) / (second - first);
  const arrows = [
    ...svg.matchAll(/d="M(\S+) ([\d.]+)L(\S+) ([\d.]+)" fill="none" stroke="(\S+)" stroke-width="(\S+?)"/g),
  ]
    .filter(([, x1, y1, x2, y2, ink, width]) => x1 !== x2 && y1 !== y2 && ink !== 'panel' && width !== '10')
    .map(([, x1, , x2, , , width]) => ({ from: laneAt(x1), to: laneAt(x2), width: Number(width) }));
  return { arrows, laneOf: (text: string) => (texts.has(text) ? Math.round(laneAt(texts.get(text))) : undefined) };
}

it.each([2, 3, 4, 5])('a lost message ends just before its receiver n%i', (receiver) => {
  const [arrow] = draw(run(['send', 0, receiver - 2], ['drop', 0, 0])).arrows;
  expect(arrow?.to).toBeGreaterThan(receiver - 0.2);
  expect(arrow?.to).toBeLessThan(receiver);
});

it.each([2, 3, 4, 5])('an undelivered message passes all lanes before its receiver n%i', (receiver) => {
  expect(draw(run(['send', 0, receiver - 2])).arrows.map(({ to }) => Math.ceil(to))).toEqual([receiver]);
});

it.each(['send', 'deliver', 'receive', 'transition'])('the arrow of a selected %s is the boldest', (type) => {
  const records = run(['send', 0, 0], ['deliver', 0, 0], ['send', 2, 0], ['deliver', 0, 0]);
  const { id, node, clock, at, to: actor } = records.at(-1) as TraceRecord & { type: 'deliver' };
  const common = { node, clock, at, actor };
  records.push(
    { ...common, seq: 3, type: 'receive', id, event: { type: 'Ping' } },
    { ...common, seq: 4, type: 'transition', event: 'Ping', state: 'a', transitions: [], changed: {} },
  );
  const { arrows } = draw(records, { selected: records.findLastIndex((each) => each.type === type), highlighted: [5] });
  const most = Math.max(...arrows.map(({ width }) => width));
  expect(arrows.filter(({ width }) => width === most)).toMatchObject([{ from: 3, to: 4 }]);
});

it('the values of a violation stand on the lanes of their actors, or else in the middle', () => {
  const values = [
    { actor: 'x@n2', label: 'term', value: '3', record: 1 },
    { actor: 'x@n4', label: 'decision', value: 'commit', record: 4, isWrong: true },
    { label: 'total', value: '290', record: 4, isWrong: true },
  ] as const;
  const lanes = (shown: object) =>
    ['term: 3', 'decision: commit', 'total: 290'].map(draw(run(), { values, ...shown }).laneOf);
  expect(lanes({})).toEqual([2, 4, 3]);
  expect(lanes({ isPresented: true, cursor: 3 })).toEqual([2, undefined, undefined]);
});

function textsOf(records: TraceRecord[], axis: DiagramSettings['axis'], timeOrigin = 0) {
  const diagram = new SpaceTime(storeOf(records), { settings: { ...defaultSettings, axis } });
  diagram.shown = { ...diagram.shown, cursor: 3, timeOrigin };
  diagram.isOver = true;
  diagram.resize(800, 600);
  diagram.grow();
  diagram.fit();
  return spacetimeSvg(diagram, String, { width: 800, height: 600 }).match(/[^>]+(?=<\/text>)/g) ?? [];
}

it.each(['order', 'time'] as const)('times on the %s axis count from the origin', (axis) => {
  const records = run().map((record, at) => ({ ...record, at: 600_000 + at * 100 }));
  const texts = textsOf(records, axis, storeOf(records).at(0) - 60_000);
  expect(texts).toContain('1:00.200');
  expect(texts.filter((text) => /^\d+:/.test(text) && !/^(0:59|1:00)/.test(text))).toEqual([]);
});

it('a long name of a lane keeps its start, or else the words that tell it apart', () => {
  const names = ['soundtrackMachine', 'checkoutFormBillingMachine', 'checkoutFormShippingMachine'];
  const records = run().map((record, at) => ({ ...record, node: names[at] ?? record.node }));
  expect(textsOf(records, 'order')).toEqual(
    expect.arrayContaining(['soundtrack…', '…BillingMachine', '…ShippingMachine']),
  );
});
