// Statecharts are drawn here, because no library renders those of XState 5. ELK does only the layout.

import { FOLD_BUTTON } from './boxes.ts';
import type { Drawing, DrawnEdge, IconName, Point, Rect, StateBox, TextRow } from './drawing.ts';
import { LINE_HEIGHT } from './rows.ts';

// Converts a drawing to an SVG tree, which becomes DOM elements or text.
// Boxes come first, then edges, then labels, so that nothing covers text.
// The overview of a cluster's roles puts the same parts together itself, with the nodes on top.

export interface SvgNode {
  readonly tag: string;
  readonly attributes: Readonly<Record<string, string | number>>;
  readonly children: readonly (SvgNode | string)[];
}

/** The highlights of a chart, written as CSS classes in an SVG file. The page sets these classes directly. */
export interface ChartHighlights {
  /** The ids of the active states. */
  readonly active?: readonly string[];
  /** Transitions that were just taken. */
  readonly taken?: readonly string[];
  /** An extra CSS class for each transition, such as its heat level. */
  readonly classes?: ReadonlyMap<string, string>;
}

/** The margin around a drawing, in pixels. */
export const CHART_MARGIN = 8;

/** The rectangle of a drawing with its margin. */
export function boundsOf(drawing: Drawing): Rect {
  const padded = (length: number) => Math.ceil(length) + 2 * CHART_MARGIN;
  return { x: -CHART_MARGIN, y: -CHART_MARGIN, width: padded(drawing.width), height: padded(drawing.height) };
}

const part = (
  tag: string,
  attributes: Readonly<Record<string, string | number | undefined>>,
  children: readonly (SvgNode | string | undefined)[] = [],
): SvgNode => ({
  tag,
  attributes: Object.fromEntries(
    Object.entries(attributes).filter(([, value]) => value !== undefined),
  ) as SvgNode['attributes'],
  children: children.filter((child): child is SvgNode | string => child !== undefined && child !== ''),
});

/** Builds the SVG tree of a drawing. `label` is for screen readers. */
export function chartSvgTree(drawing: Drawing, label: string, marks: ChartHighlights = {}): SvgNode {
  const { boxes, edges, dots, groups = [] } = drawing;
  const { x, y, width, height } = boundsOf(drawing);
  const frame = { viewBox: `${x} ${y} ${width} ${height}`, width, height };
  const view = drawing.isOverview && { 'data-overview': '' };
  return part('svg', { xmlns: 'http://www.w3.org/2000/svg', ...frame, role: 'img', 'aria-label': label, ...view }, [
    ...boxes.map((box) => boxPart(box, marks)),
    ...groups.map((group) => groupPart(group, marks)),
    ...edges.map((edge) => edgePart(edge, marks)),
    ...boxes.map((box) => (isLeaf(box) ? undefined : headingPart(box, marks))),
    ...dots.map(dotPart),
    ...edges.map((edge) => labelPart(edge, marks)),
  ]);
}

export const dotPart = ({ x, y }: Point): SvgNode =>
  part('circle', { class: 'start', cx: round(x), cy: round(y), r: 4.5 });

function refsPart(refs: readonly string[], own: string, { taken = [], classes }: ChartHighlights) {
  const marked = [
    own,
    refs.some((ref) => taken.includes(ref)) && 'taken',
    ...new Set(refs.flatMap((ref) => classes?.get(ref) ?? [])),
  ];
  return { class: marked.filter(Boolean).join(' '), ...(refs.length > 0 && { 'data-refs': refs.join('\n') }) };
}

/** Whether a state is drawn without children. */
const isLeaf = ({ kind, folded }: StateBox): boolean =>
  folded !== undefined || (kind !== 'compound' && kind !== 'parallel');

export function boxPart(box: StateBox, marks: ChartHighlights): SvgNode {
  const { id, kind, region, depth, x, y } = box;
  const words = [
    'state',
    kind,
    region && 'region',
    isLeaf(box) && 'leaf',
    box.isMember && 'member',
    depth === 0 && 'outermost',
    marks.active?.includes(id) && 'active',
  ];
  const attributes = refsPart(box.hidden, words.filter(Boolean).join(' '), marks);
  const children = kind === 'history' ? historyParts(box) : stateParts(box, marks);
  const ring = ringPart(box.hidden, { x: box.width - 3, y: 3 });
  return part('g', { ...attributes, 'data-state': id, transform: at(x, y) }, [tooltip(box), ...children, ring]);
}

/** The frame around siblings that share their arrows, with the notes that they share. */
const groupPart = ({ x, y, width, height, rows }: StateBox, marks: ChartHighlights): SvgNode =>
  part('g', { class: 'siblings', transform: at(x, y) }, [
    part('rect', { width: round(width), height: round(height), rx: 10 }),
    ...rows.map((row) => rowPart(row, marks)),
  ]);

function stateParts(box: StateBox, marks: ChartHighlights): (SvgNode | undefined)[] {
  const { width, height, kind } = box;
  const inner = { x: 3, y: 3, width: round(width - 6), height: round(height - 6), rx: 5 };
  return [
    part('rect', { class: 'frame', width: round(width), height: round(height), rx: 7 }),
    kind === 'final' ? part('rect', { class: 'inner-frame', ...inner }) : undefined,
    ...(isLeaf(box) ? headingParts(box, marks) : []),
  ];
}

/** A compound state's title and rows, drawn on top of the edges. */
const headingPart = (box: StateBox, marks: ChartHighlights): SvgNode =>
  part('g', { class: 'heading', transform: at(box.x, box.y) }, headingParts(box, marks));

function headingParts(box: StateBox, marks: ChartHighlights): (SvgNode | undefined)[] {
  const { width, header, rows, descriptionLines = [] } = box;
  return [
    part('text', { class: 'title', ...(box.isMember ? { x: 6, y: 13 } : { x: 12, y: 20 }) }, [box.key]),
    ...badgeParts(box),
    rows.length > 0 ? part('path', { class: 'rule', d: `M0 31H${round(width)}` }) : undefined,
    rows.length > 0 && !isLeaf(box) ? part('path', { class: 'rule', d: `M0 ${header}H${round(width)}` }) : undefined,
    ...descriptionLines.map((line, at) =>
      part('text', { class: 'state-description', x: 12, y: 48 + at * LINE_HEIGHT }, [line]),
    ),
    ...rows.map((row) => rowPart(row, marks)),
    ...(box.folds ? foldParts(box) : []),
  ];
}

function foldParts({ id, width, folded }: StateBox): SvgNode[] {
  const transform = at(width - FOLD_BUTTON - 4, 4);
  return [
    part('rect', { class: 'fold', 'data-fold': id, transform, width: FOLD_BUTTON, height: FOLD_BUTTON, rx: 5 }),
    part('path', { class: 'fold-sign', transform, d: folded === undefined ? 'M7 12H17' : 'M7 12H17M12 7V17' }),
  ];
}

/** The UML symbol for a history state. The state's name is in the tooltip. */
function historyParts({ width, height, history }: StateBox): SvgNode[] {
  const middle = { x: width / 2, y: height / 2 };
  return [
    part('circle', { class: 'frame', cx: middle.x, cy: middle.y, r: width / 2 }),
    part('text', { class: 'title', x: middle.x, y: middle.y + 4.5, 'text-anchor': 'middle' }, [
      history === 'deep' ? 'H*' : 'H',
    ]),
  ];
}

/** The badges of a state, from the right corner leftwards. */
function badgeParts({ badges, width, folds }: StateBox): SvgNode[] {
  let right = width - 10 - (folds ? FOLD_BUTTON : 0);
  return badges.map((badge) => {
    const left = right - badge.width;
    right = left - 6;
    return part('g', { class: 'badge', transform: at(left, 7) }, [
      part('rect', { width: badge.width, height: 17, rx: 8.5 }),
      part('text', { x: badge.width / 2, y: 12, 'text-anchor': 'middle' }, [badge.text]),
    ]);
  });
}

/** Draws an edge. The arrowhead is a path, because SVG viewers render markers inconsistently. */
export function edgePart(edge: DrawnEdge, marks: ChartHighlights): SvgNode {
  const { kind, points, refs, label } = edge;
  // A line is too thin to point at.
  const hit = { d: roundedPath(points), fill: 'none', 'stroke-width': 8, 'pointer-events': 'stroke' };
  return part('g', refsPart(refs, `edge ${kind}${emphasisOf(edge)}`, marks), [
    tooltip(edge),
    refs.length > 0 ? part('path', hit) : undefined,
    part('path', { class: 'line', d: roundedPath(points) }),
    part('path', { class: 'arrow', d: arrowheadPath(points) }),
    edge.isGuarded && part('path', { class: 'guard-mark', d: diamondPath(points) }),
    label ? undefined : points[0] && ringPart(refs, points[0]),
  ]);
}

/** The countdown ring for a delayed transition that has no row. */
function ringPart(refs: readonly string[], { x, y }: Point): SvgNode | undefined {
  if (!refs.some((ref) => ref.includes('#xstate.after.'))) return undefined;
  return part('circle', { class: 'ring alone', cx: round(x), cy: round(y), r: 6, pathLength: 1 });
}

const emphasisOf = ({ isUsual }: DrawnEdge): string => (isUsual === undefined ? '' : isUsual ? ' usual' : ' unusual');

const refsOf = ({ ref, refs = ref ? [ref] : [] }: TextRow): readonly string[] => refs;

export function labelPart(edge: DrawnEdge, marks: ChartHighlights): SvgNode | undefined {
  const { label } = edge;
  if (!label) return undefined;
  const refs = label.rows.flatMap(refsOf);
  return part('g', { ...refsPart(refs, `label${emphasisOf(edge)}`, marks), transform: at(label.x, label.y) }, [
    part('rect', { class: 'plate', width: label.width, height: label.height, rx: 5 }),
    ...label.rows.map((row) => rowPart(row, marks)),
  ]);
}

function rowPart(row: TextRow, marks: ChartHighlights): SvgNode {
  const isActive = row.child !== undefined && marks.active?.includes(row.child);
  const attributes = refsPart(refsOf(row), `row ${row.kind}${isActive ? ' active' : ''}`, marks);
  return part('g', { ...attributes, 'data-child': row.child, transform: at(row.x, row.y) }, [
    tooltip(row),
    part('rect', { class: 'hit', width: round(row.width), height: row.height }),
    row.icon ? part('path', { class: 'icon', d: ICONS[row.icon] }) : undefined,
    row.kind === 'after' ? part('circle', { class: 'ring', cx: 6, cy: 8.5, r: 6.6, pathLength: 1 }) : undefined,
    ...row.spans.map(({ text, role, state, x, y }) =>
      part(
        'text',
        { class: state === undefined ? role : `${role} jump`, 'data-target': state, x: round(x), y: round(y) },
        [text],
      ),
    ),
  ]);
}

function tooltip({ description, source }: Pick<TextRow, 'description' | 'source'>): SvgNode | undefined {
  const words = [description, source].filter(Boolean).join('\n');
  return words === '' ? undefined : part('title', {}, [words]);
}

const at = (x: number, y: number): string => `translate(${round(x)} ${round(y)})`;
const round = (value: number): number => Math.round(value * 100) / 100;

/** An SVG path with rounded corners that stops at the arrowhead. */
function roundedPath(points: readonly Point[]): string {
  const [first, ...rest] = points;
  if (!first) return '';
  const parts = rest.map((point, index) => {
    const next = rest[index + 1];
    const before = index === 0 ? first : (rest[index - 1] as Point);
    if (!next) {
      const end = toward(point, before, HEAD - 1);
      return `L${round(end.x)} ${round(end.y)}`;
    }
    const into = toward(point, before, RADIUS);
    const out = toward(point, next, RADIUS);
    return `L${round(into.x)} ${round(into.y)}Q${round(point.x)} ${round(point.y)} ${round(out.x)} ${round(out.y)}`;
  });
  return `M${round(first.x)} ${round(first.y)}${parts.join('')}`;
}

const RADIUS = 6;
const HEAD = 7;

/** The head of an arrow at the end of a line, as a path. */
function arrowheadPath(points: readonly Point[]): string {
  const [before, tip] = points.slice(-2);
  if (!before || !tip) return '';
  const length = Math.hypot(tip.x - before.x, tip.y - before.y) || 1;
  const dx = (tip.x - before.x) / length;
  const dy = (tip.y - before.y) / length;
  const wing = (side: number): string =>
    `${round(tip.x - dx * HEAD - dy * side)} ${round(tip.y - dy * HEAD + dx * side)}`;
  return `M${wing(3)}L${round(tip.x)} ${round(tip.y)} ${wing(-3)}Z`;
}

/** A diamond at the start of a line, as a path. */
function diamondPath([start, next]: readonly Point[]): string {
  if (!start || !next) return '';
  const { x, y } = toward(start, next, 5);
  return `M${round(x - 5)} ${round(y)}l5 -5 5 5 -5 5Z`;
}

/** The point `far` pixels from `corner` towards `other`, at most halfway. */
function toward(corner: Point, other: Point, far: number): Point {
  const distance = Math.hypot(other.x - corner.x, other.y - corner.y) || 1;
  const share = Math.min(far, distance / 2) / distance;
  return { x: corner.x + (other.x - corner.x) * share, y: corner.y + (other.y - corner.y) * share };
}

/** SVG paths for 12 × 12 icons centred at (6, 8.5). */
const ICONS: Readonly<Record<IconName, string>> = {
  entry: 'M1 8.5H8M5.5 6 8 8.5 5.5 11M11 5V12',
  exit: 'M4 8.5H11M8.5 6 11 8.5 8.5 11M1 5V12',
  invoke: 'M2 5.5H10V11.5H2ZM4.5 8.5H7.5M6 7V10',
  stay: 'M10 6.5A4.3 4.3 0 1 0 10.5 9M10.6 4.2V6.8H8',
  again: 'M10 6.5A4.3 4.3 0 1 0 10.5 9M10.6 4.2V6.8H8M6 8.5H6.1',
  out: 'M2 11.5V8.5H9M6.5 6 9 8.5 6.5 11',
  clock: 'M6 4A4.5 4.5 0 1 0 6.01 4M6 6V8.8L8 10',
  bolt: 'M7 3.5 3 9.2H6L5.2 13.5 9.5 7.6H6.4Z',
  check: 'M2 9 4.8 11.8 10 5.5',
  cross: 'M2.5 5 9.5 12M9.5 5 2.5 12',
};
