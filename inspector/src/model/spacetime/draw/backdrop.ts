import { formatDuration, formatExactTime } from '../../time-text.ts';
import { AXIS_WIDTH, type DrawContext, visibleAxisRange } from '../frame.ts';
import type { AxisBreak } from '../scale.ts';
import { type AxisTick, axisTicks } from '../ticks.ts';
import { calloutBox, cursorLabelY } from './overlay.ts';

/** Minimum distance between axis ticks, in pixels. */
const APART = 56;
/** Minimum distance between the centres of a tick label and the cursor's label, in pixels. */
const PLATE = 16;
/** A tick closer than this many pixels to the previous one is omitted. */
const CLOSE = 18;

/** Draws the background, the axis and the breaks for idle time. */
export function drawBackdrop(frame: DrawContext): void {
  const { pen, width, height, head } = frame;
  pen.fill('panel', 1, (to) => to.rect(0, 0, width, height));
  // An empty diagram has no axis.
  if (frame.lanes.length === 0) return;
  const breaks = frame.scale.breaks(...visibleAxisRange(frame));
  pen.within(0, head, width, height - head, () => {
    drawAxis(frame, breaks);
    drawBreaks(frame, breaks);
  });
}

interface Row extends AxisTick {
  readonly at: number;
}

function drawAxis(frame: DrawContext, breaks: readonly AxisBreak[]): void {
  const { pen, width, height, head } = frame;
  const rows = axisRows(frame, breaks);
  pen.stroke({ ink: 'line', alpha: 0.7 }, (to) => {
    for (const { at } of rows) {
      to.move(AXIS_WIDTH - 5, at);
      to.line(width, at);
    }
  });
  // Skip labels that another label would partly cover, since they could be misread.
  const callout = calloutBox(frame);
  const plates = [cursorLabelY(frame), callout && (callout[1] + callout[3]) / 2];
  for (const { at, label, isMain } of rows)
    if (at > head + 7 && at < height - 6 && plates.every((y) => y === undefined || Math.abs(at - y) >= PLATE))
      pen.text(label, AXIS_WIDTH - 9, at, { ink: isMain ? 'text' : 'quiet', size: 11, align: 'right', alpha: 0.85 });
}

function axisRows(frame: DrawContext, breaks: readonly AxisBreak[]): Row[] {
  const { scale, view, unit, y } = frame;
  const [from, to] = visibleAxisRange(frame);
  const apart = APART * view.perPx;
  const { timeOrigin = 0 } = frame.shown;
  const timeAt = (place: number) => scale.moment(place) - timeOrigin;
  if (unit === 'record') {
    const label = (place: number) => formatExactTime(timeAt(place), frame.traceUnit);
    return axisTicks(Math.max(0, from), Math.min(scale.end, to), apart, unit)
      .map((tick) => ({ ...tick, label: label(tick.value), at: y(tick.value) }))
      .filter((row, at, rows) => frame.traceUnit === 'ms' || row.label !== rows[at - 1]?.label);
  }
  // Ticks are in real time, so skip those inside shortened idle periods.
  const bounds = [from, ...breaks.flatMap(({ place, length }) => [place, place + length]), to];
  const rows: Row[] = [];
  for (let at = 0; at + 1 < bounds.length; at += 2) {
    const start = bounds[at] as number;
    const end = bounds[at + 1] as number;
    if (end <= start) continue;
    for (const tick of axisTicks(timeAt(start), timeAt(end), apart, unit)) {
      const here = y(scale.place(-1, timeOrigin + tick.value));
      const last = rows.at(-1);
      if (!last || here - last.at >= CLOSE) rows.push({ ...tick, at: here });
    }
  }
  return rows;
}

/** Draws a zigzag across the axis for each idle period, with its duration. */
function drawBreaks({ pen, y, width }: DrawContext, breaks: readonly AxisBreak[]): void {
  let last = Number.NEGATIVE_INFINITY;
  for (const { place, length, ms } of breaks) {
    const top = y(place);
    const bottom = y(place + length);
    const middle = (top + bottom) / 2;
    pen.fill('raised', 0.7, (to) => to.rect(AXIS_WIDTH, top, width - AXIS_WIDTH, bottom - top));
    if (middle - last < CLOSE) continue;
    last = middle;
    pen.stroke({ ink: 'quiet', width: 1.25 }, (to) => {
      for (const shift of [-3, 3]) {
        to.move(AXIS_WIDTH - 14, middle + shift + 3);
        to.line(AXIS_WIDTH - 9, middle + shift - 3);
        to.line(AXIS_WIDTH - 4, middle + shift + 3);
        to.line(AXIS_WIDTH + 1, middle + shift - 3);
      }
    });
    if (bottom - top >= 10) pen.text(`${formatDuration(ms)} idle`, AXIS_WIDTH + 8, middle, { ink: 'quiet', size: 11 });
  }
}
