import { truncateToFit } from '../../chart/text.ts';
import { type DrawContext, laneTitles } from '../frame.ts';

/** Minimum distance between lane names, in pixels. */
const LEGIBLE = 13;

/** Draws the lane names, slanted if they do not fit horizontally. */
export function drawLaneNames(frame: DrawContext): void {
  const { pen, width, head, lanes, spacing, xOf, shown, causality } = frame;
  pen.fill('panel', 1, (to) => to.rect(0, 0, width, head));
  pen.stroke({ ink: 'line' }, (to) => {
    to.move(0, head - 0.5);
    to.line(width, head - 0.5);
  });
  const isSlanted = head > 30;
  // If lanes are too close, label only every nth one. Tooltips name the rest.
  const every = Math.max(1, Math.ceil(LEGIBLE / spacing));
  const names = laneTitles(lanes);
  for (const [at, lane] of lanes.entries()) {
    const isSelected = lane.name === shown.selectedLane;
    const x = xOf(lane.key);
    if (x === undefined || (at % every !== 0 && !isSelected)) continue;
    const isMute = causality?.isClocked && !lane.isClocked;
    const name =
      truncateToFit(names[at] ?? '', ({ length }) => length <= (isMute ? 14 : 16), names) + (isMute ? ' ∅' : '');
    const style = { ink: isSelected ? ('accent' as const) : ('text' as const), size: frame.font + 1, bold: true };
    if (isSlanted) pen.text(name, x + 2, head - 8, { ...style, size: 11, turn: -55 });
    else pen.text(name, x, head / 2, { ...style, align: 'center' });
    if (isSelected)
      pen.fill('accent', 1, (to) => to.rect(x - Math.min(16, spacing / 2), head - 3, Math.min(32, spacing), 3));
  }
}
