import { formatExactTime } from '../../time-text.ts';
import { AXIS_WIDTH, type DrawContext } from '../frame.ts';
import { textWidth } from '../labels.ts';

/** The radius of the ring around a record that explains a violation, in pixels. */
export const RING = 13;

/** Whether presentation mode hides a record because it is after the cursor. */
export const isHiddenAfterCursor = ({ shown: { isPresented, cursor = 0 } }: DrawContext, index: number): boolean =>
  isPresented === true && index >= cursor;

/** The y coordinate below which presentation mode hides the diagram. */
export const hiddenBelowY = (frame: DrawContext): number =>
  frame.shown.isPresented ? Math.max(frame.head, cursorY(frame) + 6) : Number.POSITIVE_INFINITY;

const highlightedSpots = (frame: DrawContext) =>
  (frame.shown.highlighted ?? [])
    .map((index) => (isHiddenAfterCursor(frame, index) ? undefined : spotOf(frame, index)))
    .filter((at) => at !== undefined);

const CALLOUT = 'goes wrong';
const CALLOUT_STYLE = { ink: 'panel', size: 12, bold: true, align: 'center' } as const;

/** The box of the label of the deciding step. It is on the axis, where it covers no message. */
export function calloutBox(frame: DrawContext) {
  const { deciding } = frame.shown;
  const spot = deciding === undefined || isHiddenAfterCursor(frame, deciding) ? undefined : spotOf(frame, deciding);
  if (!spot) return undefined;
  const [, y] = spot;
  const width = textWidth(CALLOUT, CALLOUT_STYLE) + 10;
  const apart = Math.abs(y - cursorY(frame));
  // The label may replace that of the cursor, but not cover a part of it.
  const left = apart > 1 && apart < 20 ? AXIS_WIDTH : 0;
  return [left, y - 10, left + width, y + 10] as const;
}

/**
 * Draws the cursor line and, in presentation mode, covers the area below it.
 * Keeps labels off the line and the highlight rings.
 */
export function drawCursor(frame: DrawContext): void {
  const { shown, pen, labels, width, height, head } = frame;
  const top = hiddenBelowY(frame);
  if (top < height) pen.fill('panel', 1, (to) => to.rect(AXIS_WIDTH, top, width - AXIS_WIDTH, height - top));
  for (const [x, y] of highlightedSpots(frame)) labels.reserve([x - RING, y - RING, x + RING, y + RING]);
  // A label across an edge would be cut off.
  labels.reserve([0, head - RING, width, head]);
  labels.reserve([0, height, width, height + RING]);
  labels.reserve([width, head, width + RING, height]);
  const callout = calloutBox(frame);
  if (callout) {
    labels.reserve(callout);
    pen.fill('bad', 0.1, (to) => to.rect(0, callout[1], width, callout[3] - callout[1]));
  }
  const y = cursorY(frame);
  if (shown.cursor === undefined || y < head - 1 || y > height + 1) return;
  labels.reserve([0, y - 1, width, y + 1]);
  pen.stroke({ ink: 'accent', width: 2 }, (to) => {
    to.move(0, y);
    to.line(width, y);
  });
}

/** Draws the highlight, selection and focus rings, and the cursor's time label. */
export function drawOverlay(frame: DrawContext): void {
  const { shown, pen } = frame;
  for (const at of highlightedSpots(frame)) {
    pen.fill('bad', 0.16, (to) => to.circle(...at, RING));
    pen.stroke({ ink: 'bad', width: 2 }, (to) => to.circle(...at, RING));
  }
  for (const [index, isSelected] of [
    [shown.selected, true],
    [shown.focused, false],
  ] as const) {
    const at = index === undefined ? undefined : spotOf(frame, index);
    if (!at) continue;
    const [x, y] = at;
    pen.stroke({ ink: isSelected ? 'text' : 'accent', width: 2, ...(!isSelected && { dash: [3, 2] }) }, (to) =>
      to.circle(x, y, isSelected ? 7 : 9.5),
    );
  }
  drawCursorLabel(frame);
  const callout = calloutBox(frame);
  if (callout) {
    const [left, top, right, bottom] = callout;
    pen.fill('bad', 1, (to) => to.rect(left, top, right - left, bottom - top));
    pen.text(CALLOUT, (left + right) / 2, (top + bottom) / 2, CALLOUT_STYLE);
  }
}

/** A record's pixel position, if it is visible. */
function spotOf(
  { marks, xOf, yOf, head, height }: DrawContext,
  index: number,
): readonly [x: number, y: number] | undefined {
  if (index < marks.trace.first || index >= marks.trace.length) return undefined;
  const x = xOf(marks.laneOf(index));
  const y = yOf(index);
  return x === undefined || y < head || y > height ? undefined : [x, y];
}

/** The y coordinate of the cursor line. */
export function cursorY({ shown, marks, scale, y }: Pick<DrawContext, 'shown' | 'marks' | 'scale' | 'y'>): number {
  const index = Math.min(shown.cursor ?? marks.trace.length, marks.trace.length) - 1;
  return index < marks.trace.first ? y(scale.start) - 4 : y(scale.place(index));
}

/** The y coordinate of the cursor's time label; undefined if the cursor is out of view. */
export function cursorLabelY(frame: DrawContext): number | undefined {
  const { height, head, marks, shown } = frame;
  if (shown.cursor === undefined || Math.min(shown.cursor, marks.trace.length) <= marks.trace.first) return undefined;
  const y = cursorY(frame);
  return y < head - 1 || y > height + 1 ? undefined : Math.max(head + 9, Math.min(height - 9, y));
}

function drawCursorLabel(frame: DrawContext): void {
  const { pen, traceUnit, marks, shown } = frame;
  const middle = cursorLabelY(frame);
  if (middle === undefined || shown.cursor === undefined) return;
  const at = marks.trace.at(Math.min(shown.cursor, marks.trace.length) - 1);
  const label = formatExactTime(at - (shown.timeOrigin ?? 0), traceUnit);
  const wide = Math.max(AXIS_WIDTH - 4, label.length * 6.6 + 14);
  pen.fill('accent', 1, (to) => to.rect(0, middle - 9, wide, 18));
  pen.text(label, 6, middle, { ink: 'panel', size: 11, bold: true });
}
