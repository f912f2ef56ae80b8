import type { AxisScale } from './scale.ts';

/** The visible part of an axis: its start, and the axis units per pixel. */
export interface Viewport {
  readonly from: number;
  readonly perPx: number;
}

/** Maximum zoom, in pixels per microsecond or record. */
const MAX_PX = 40;
/** The margin above the first and below the last record, in pixels. */
export const VIEWPORT_MARGIN = 16;

/** Minimum axis units per pixel. */
const least = (isTime: boolean): number => (isTime ? 0.001 / MAX_PX : 1 / MAX_PX);

export const pixelToAxis = ({ from, perPx }: Viewport, px: number): number => from + px * perPx;
export const axisToPixel = ({ from, perPx }: Viewport, place: number): number => (place - from) / perPx;

/** The viewport that shows the whole run. */
export function fitViewport({ start, end }: AxisScale, height: number, isTime: boolean): Viewport {
  const perPx = Math.max(least(isTime), (end - start) / Math.max(1, height - 2 * VIEWPORT_MARGIN));
  return { from: start - VIEWPORT_MARGIN * perPx, perPx };
}

/** Zooms in (`factor` above 1) or out, keeping the point at `px` fixed. */
export function zoomViewport(
  view: Viewport,
  factor: number,
  px: number,
  scale: AxisScale,
  height: number,
  isTime: boolean,
): Viewport {
  const most = Math.max(fitViewport(scale, height, isTime).perPx * 1.5, least(isTime));
  const perPx = Math.max(least(isTime), Math.min(most, view.perPx / factor));
  return clamped({ from: pixelToAxis(view, px) - px * perPx, perPx }, scale, height);
}

export const panViewport = (view: Viewport, px: number, scale: AxisScale, height: number): Viewport =>
  clamped({ from: view.from + px * view.perPx, perPx: view.perPx }, scale, height);

/** Scrolls so that the end of the run is near the bottom edge. */
export const scrollToEnd = ({ perPx }: Viewport, { end }: AxisScale, height: number): Viewport => ({
  from: end - (height - VIEWPORT_MARGIN) * perPx,
  perPx,
});

/** Scrolls just far enough to show a position, with a margin. */
export function scrollToShow(view: Viewport, place: number, height: number): Viewport {
  const px = axisToPixel(view, place);
  const margin = Math.min(60, height / 4);
  if (px >= margin && px <= height - margin) return view;
  // Centre a position that is far out of view.
  if (px < -height || px > 2 * height) return { ...view, from: place - (height / 2) * view.perPx };
  return { ...view, from: place - (px < margin ? margin : height - margin) * view.perPx };
}

/** Clamps scrolling, so that the first and last records cannot pass the centre. */
function clamped(view: Viewport, { start, end }: AxisScale, height: number): Viewport {
  const half = (height / 2) * view.perPx;
  return { ...view, from: Math.max(start - half, Math.min(end - half, view.from)) };
}
