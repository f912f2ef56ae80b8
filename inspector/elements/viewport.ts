import type { Drawing } from '../src/model/chart/drawing.ts';
import { CHART_MARGIN } from '../src/model/chart/picture.ts';
import { MIN_LEGIBLE_SCALE } from '../widgets/chart/fitting.ts';

/** Keeps a chart's text at 11 pixels or more, however small its container is. */
export function keepChartLegible(host: HTMLElement, { width, height }: Drawing): void {
  host.style.setProperty('--least-width', `${(Math.ceil(width) + 2 * CHART_MARGIN) * MIN_LEGIBLE_SCALE}px`);
  host.style.setProperty('--least-height', `${(Math.ceil(height) + 2 * CHART_MARGIN) * MIN_LEGIBLE_SCALE}px`);
}

/**
 * Centres an active state in the container, unless it is already near the middle.
 * `scrollIntoView` would scroll the page too.
 */
export function revealActiveState(host: HTMLElement): void {
  const active = host.querySelector('.leaf.active')?.getBoundingClientRect();
  if (!active) return;
  const viewport = host.getBoundingClientRect();
  host.scrollBy(
    shift(active.left - viewport.left, active.width, host.clientWidth),
    shift(active.top - viewport.top, active.height, host.clientHeight),
  );
}

const shift = (start: number, length: number, viewport: number): number =>
  start >= viewport / 5 && start + length <= viewport - viewport / 5 ? 0 : start - Math.max(0, (viewport - length) / 2);
