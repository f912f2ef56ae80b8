import { NO_RECORD } from '../../store/block.ts';
import { deliveryOfStep, type MessageArrow, messageArrowOf, messageArrowsInRange } from '../arrows.ts';
import type { CausalRelation } from '../causality.ts';
import { type DrawContext, visibleAxisRange } from '../frame.ts';
import type { ColourName, PathBuilder, StrokeStyle } from '../pen.ts';
import { isHiddenAfterCursor } from './overlay.ts';

/**
 * Maximum number of arrows before sampling.
 * Dense diagrams draw fewer and thinner ones, only to suggest the traffic pattern.
 */
const MAX_ARROWS = { each: 1_000, dense: 250 } as const;
const DENSE = { width: 1, alpha: 0.4 } as const;
/** The fraction of an arrow drawn when its send is unknown. */
const STUB = 0.22;
/** The gap between a message in flight and its receiver, in lanes. It leaves room for a label. */
export const IN_FLIGHT_GAP = 0.55;
/** How far a message in flight may descend, in pixels, best first. */
const FAN = [9, 21, 33, 45] as const;
/** The largest gap between a lost message and its receiver, in pixels. */
const LOST_GAP = 14;
/** The widths of marked arrows. A duplicate has two lines, each of 0.7 times the width. */
const WIDTH = { selected: 3.5, highlighted: 2.25 } as const;

/** An arrow with pixel coordinates. */
export interface ArrowLine {
  readonly arrow: MessageArrow;
  readonly index: number;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  readonly isLoop: boolean;
  readonly type: string;
  /** Whether the message explains a violation. */
  readonly isHighlighted: boolean;
}

interface ArrowStyle extends StrokeStyle {
  readonly head: boolean;
}

/** Draws the message arrows. Returns them and the sampling factor. */
export function drawMessages(
  frame: DrawContext,
  isDense: boolean,
): { readonly lines: readonly ArrowLine[]; readonly sampled: number } {
  const [from, to] = visibleAxisRange(frame);
  const { all, sampled } = messageArrowsInRange(
    frame.marks,
    frame.scale,
    from,
    to,
    isDense ? MAX_ARROWS.dense : MAX_ARROWS.each,
  );
  const visible = all.flatMap((arrow) => {
    const line = lineOf(frame, arrow);
    return line ? cut(frame, line) : [];
  });
  const lines = fannedOut(frame, visible);
  const groups = new Map<string, { look: ArrowStyle; lines: ArrowLine[] }>();
  for (const line of lines) {
    const look = isDense ? faint(styleOf(frame, line.arrow)) : styleOf(frame, line.arrow);
    const key = `${look.ink} ${look.alpha} ${look.width} ${look.dash?.[0] ?? 0}`;
    const group = groups.get(key);
    if (group) group.lines.push(line);
    else groups.set(key, { look, lines: [line] });
  }
  // Draw dimmed arrows first, below the others.
  const ordered = [...groups.values()].sort((a, b) => (a.look.alpha ?? 1) - (b.look.alpha ?? 1));
  for (const group of ordered) drawGroup(frame, group.look, group.lines);
  for (const { index, x1, y1, x2, y2, isLoop } of lines)
    if (!isLoop) frame.hits.line(index, x1, y1, x2, y2);
    else frame.hits.line(index, x1 + 12, y1, x2 + 12, y2);
  return { lines, sampled };
}

/** Draws the highlighted and selected messages on top, even if sampling skipped them. Returns their lines. */
export function drawMarkedMessages(frame: DrawContext): readonly ArrowLine[] {
  const { shown, marks } = frame;
  const marked: ArrowLine[] = [];
  const selected = deliveryOfStep(marks, shown.selected ?? NO_RECORD);
  for (const index of [selected, ...(shown.highlighted ?? [])]) {
    const arrow = index >= marks.trace.first ? messageArrowOf(marks, index) : undefined;
    const whole = arrow && lineOf(frame, arrow);
    const [line] = whole ? cut(frame, whole) : [];
    if (!line || isHiddenAfterCursor(frame, line.index) || marked.some((each) => isSameLine(each, line))) continue;
    const width = WIDTH[index === selected ? 'selected' : 'highlighted'] * (line.arrow.isDuplicate ? 0.7 : 1);
    const look = { ...styleOf(frame, line.arrow), width, alpha: 1 };
    if (line.isHighlighted) frame.pen.stroke({ ink: 'bad', width: 10, alpha: 0.18 }, (to) => drawShaft(to, line));
    drawGroup(frame, line.isHighlighted || line.arrow.isLost ? look : { ...look, ink: 'text' }, [line]);
    marked.push(line);
  }
  return marked;
}

export const isSameLine = (a: ArrowLine, b: ArrowLine): boolean => a.index === b.index && a.arrow.end === b.arrow.end;

const faint = (look: ArrowStyle): ArrowStyle => ({
  ...look,
  width: DENSE.width,
  alpha: (look.alpha ?? 1) * DENSE.alpha,
});

export const inkOfArrow = ({ inkOf, marks }: DrawContext, { send, end, isLost }: MessageArrow): ColourName =>
  isLost ? 'bad' : inkOf(marks.trace.number('label', send === NO_RECORD ? end : send));

function styleOf(frame: DrawContext, arrow: MessageArrow): ArrowStyle {
  const { causality } = frame;
  const ink = inkOfArrow(frame, arrow);
  const plain: ArrowStyle =
    arrow.end === NO_RECORD
      ? { ink, width: 1.25, alpha: 0.9, head: false, dash: [2, 3] }
      : { ink, width: 1.25, alpha: 0.9, head: true, ...(arrow.isLost && { dash: [5, 4] }) };
  if (!causality?.isClocked) return plain;
  // Change only width and opacity, so that the colour matches the legend and a concurrent message does not look lost.
  return relationOf(frame, arrow) === 'concurrent'
    ? { ...plain, width: 1, alpha: 0.7 }
    : { ...plain, width: 2, alpha: 1 };
}

/** A message is in the causal past if its delivery is, and in the future if its send is. */
function relationOf({ causality }: DrawContext, { send, end, isLost }: MessageArrow): CausalRelation {
  if (!causality) return 'unknown';
  const begun = send === NO_RECORD ? 'unknown' : causality.relation(send);
  const ended = end === NO_RECORD ? 'unknown' : causality.relation(end);
  if (begun === 'self' || ended === 'self') return 'self';
  if (begun === 'future') return 'future';
  // For a lost or undelivered message, only the send counts.
  if (ended === 'past' || (begun === 'past' && (isLost || end === NO_RECORD))) return 'past';
  return 'concurrent';
}

function lineOf(frame: DrawContext, arrow: MessageArrow): ArrowLine | undefined {
  const { marks, xOf, yOf } = frame;
  const { trace } = marks;
  const { send, end } = arrow;
  const index = send === NO_RECORD ? end : send;
  const source = send === NO_RECORD ? marks.laneOfAddress(trace.number('other', end)) : marks.laneOf(send);
  const target = end === NO_RECORD || arrow.isLost ? marks.laneOfAddress(targetOf(frame, arrow)) : marks.laneOf(end);
  const x1 = xOf(source);
  const x2 = xOf(target);
  if (x1 === undefined || x2 === undefined) return undefined;
  const y1 = yOf(index);
  const isHighlighted =
    frame.shown.highlighted?.some((each) => each === end || (each === send && !arrow.isDuplicate)) ?? false;
  const line = { arrow, index, type: trace.label(index), isHighlighted, x1, y1, isLoop: x1 === x2 };
  // The send time is unknown, so draw only the end of the arrow.
  if (send === NO_RECORD) return { ...line, x1: x2 + (x1 - x2) * STUB, x2, y2: y1, isLoop: false };
  const gap = arrow.isLost || isHighlighted ? Math.min(LOST_GAP, frame.spacing / 4) : frame.spacing * IN_FLIGHT_GAP;
  const shortened = x2 - Math.sign(x2 - x1) * gap;
  if (end === NO_RECORD) return { ...line, x2: shortened, y2: y1 + FAN[0] };
  return { ...line, x2: arrow.isLost ? shortened : x2, y2: yOf(end) };
}

/** Turns each message in flight away from the other arrows of its step, which would hide it. */
function fannedOut({ height }: DrawContext, lines: readonly ArrowLine[]): ArrowLine[] {
  const isMovable = ({ arrow, isLoop, isHighlighted }: ArrowLine) =>
    arrow.end === NO_RECORD && !isLoop && !isHighlighted;
  if (!lines.some(isMovable)) return [...lines];
  const byOrigin = new Map<string, ArrowLine[]>();
  for (const line of lines.toSorted((a, b) => Number(isMovable(a)) - Number(isMovable(b)))) {
    const { x1, y1, x2, type } = line;
    const origin = `${x1} ${Math.round(y1)} ${Math.sign(x2 - x1)}`;
    const siblings = byOrigin.get(origin) ?? [];
    const hides = (other: ArrowLine, drop: number) =>
      !(isMovable(other) && other.type === type) &&
      Math.abs(((other.y2 - y1) * (x2 - x1)) / (other.x2 - x1) - drop) < FAN[0];
    const drop =
      isMovable(line) && FAN.find((each) => y1 + each < height && !siblings.some((other) => hides(other, each)));
    siblings.push(drop ? { ...line, y2: y1 + drop } : line);
    byOrigin.set(origin, siblings);
  }
  return [...byOrigin.values()].flat();
}

/**
 * Maximum number of lines per stroke. Without a GPU, browsers are slow to compute the intersections of a large path.
 */
const TOGETHER = 16;
/** The clipping margin above and below the diagram, in pixels. */
const BEYOND = 40;

/** Clips a line to the visible area. Dashing a line of a million pixels takes seconds. */
function cut({ head, height }: DrawContext, line: ArrowLine): readonly ArrowLine[] {
  const { x1, y1, x2, y2 } = line;
  const top = head - BEYOND;
  const bottom = height + BEYOND;
  if (Math.max(y1, y2) < top || Math.min(y1, y2) > bottom) return [];
  if (Math.min(y1, y2) >= top && Math.max(y1, y2) <= bottom) return [line];
  const xAt = (y: number): number => x1 + ((x2 - x1) * (y - y1)) / (y2 - y1);
  const within = (x: number, y: number): readonly [x: number, y: number] =>
    y < top ? [xAt(top), top] : y > bottom ? [xAt(bottom), bottom] : [x, y];
  const from = within(x1, y1);
  const to = within(x2, y2);
  return [{ ...line, x1: from[0], y1: from[1], x2: to[0], y2: to[1] }];
}

/** The intended receiver of an undelivered message. */
function targetOf({ marks: { trace } }: DrawContext, { send, end }: MessageArrow): number {
  return send === NO_RECORD ? trace.number('actor', end) : trace.number('other', send);
}

function drawGroup({ pen, head: top, spacing }: DrawContext, look: ArrowStyle, lines: readonly ArrowLine[]): void {
  const size = Math.max(3.5, Math.min(7, spacing / 4)) + ((look.width ?? 1) > 2 ? 2 : 0);
  for (let at = 0; at < lines.length; at += TOGETHER)
    pen.stroke(look, (to) => {
      for (const line of lines.slice(at, at + TOGETHER)) drawShaft(to, line);
    });
  if (!look.head) return;
  pen.fill(look.ink, look.alpha ?? 1, (to) => {
    for (const line of lines) if (!line.arrow.isLost && line.y2 > top - 10) arrowHead(to, line, size);
  });
  // Mark losses with a cross, so that colour is not the only cue.
  const lost = lines.filter(({ arrow }) => arrow.isLost);
  if (lost.length > 0)
    pen.stroke({ ...look, dash: [], width: 1.75 }, (to) => {
      for (const { x2, y2 } of lost) drawCross(to, x2, y2, 3.5);
    });
}

export function drawCross(to: PathBuilder, x: number, y: number, half: number): void {
  to.move(x - half, y - half);
  to.line(x + half, y + half);
  to.move(x - half, y + half);
  to.line(x + half, y - half);
}

function drawShaft(to: PathBuilder, { arrow, x1, y1, x2, y2, isLoop }: ArrowLine): void {
  if (isLoop) {
    const out = 16;
    to.move(x1, y1);
    to.line(x1 + out, y1 + (y2 - y1) * 0.3);
    to.line(x1 + out, y1 + (y2 - y1) * 0.7);
    to.line(x2, y2);
    return;
  }
  if (!arrow.isDuplicate) {
    to.move(x1, y1);
    to.line(x2, y2);
    return;
  }
  // A duplicate delivery is a double line.
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const dx = (-(y2 - y1) / length) * 1.8;
  const dy = ((x2 - x1) / length) * 1.8;
  for (const side of [-1, 1]) {
    to.move(x1 + side * dx, y1 + side * dy);
    to.line(x2 + side * dx, y2 + side * dy);
  }
}

function arrowHead(to: PathBuilder, { x1, y1, x2, y2, isLoop }: ArrowLine, size: number): void {
  const [fromX, fromY] = isLoop ? [x1 + 16, y1 + (y2 - y1) * 0.7] : [x1, y1];
  const length = Math.hypot(x2 - fromX, y2 - fromY);
  if (length < size) return;
  const ux = (x2 - fromX) / length;
  const uy = (y2 - fromY) / length;
  // The tip stops at the lane's edge.
  const tipX = x2 - ux * 2;
  const tipY = y2 - uy * 2;
  const baseX = tipX - ux * size;
  const baseY = tipY - uy * size;
  to.move(tipX, tipY);
  to.line(baseX - uy * size * 0.45, baseY + ux * size * 0.45);
  to.line(baseX + uy * size * 0.45, baseY - ux * size * 0.45);
  to.close();
}
