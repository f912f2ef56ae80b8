import { messageLegendOf } from './legend.ts';
import type { DrawingSurface, Palette } from './pen.ts';
import type { DrawStats, SpaceTime } from './spacetime.ts';
import { createSvgSurface } from './svg-pen.ts';

export interface DiagramSize {
  readonly width: number;
  readonly height: number;
}

/** Renders the visible diagram as a self-contained SVG. A legend adds to its height. */
export function spacetimeSvg(spaceTime: SpaceTime, palette: Palette, size: DiagramSize, hasLegend = false): string {
  const pen = createSvgSurface(palette);
  const drawn = spaceTime.draw(pen, size);
  const note = samplingNote(drawn);
  if (note)
    pen.text(note, size.width - 10, size.height - 10, { ink: 'quiet', size: 11, align: 'right', halo: 'panel' });
  return pen.svg(size.width, size.height + (hasLegend ? drawLegend(pen, spaceTime, size) : 0));
}

/** The legend's row height and approximate character width, in pixels. */
const ROW = 18;
const CHARACTER = 6.5;

/** Draws the legend below the diagram and returns its height. */
function drawLegend(pen: DrawingSurface, spaceTime: SpaceTime, { width, height }: DiagramSize): number {
  let x = 10;
  let row = 0;
  const keys = messageLegendOf(spaceTime).map((key) => {
    const wide = 32 + key.words.length * CHARACTER;
    if (x > 10 && x + wide > width) [x, row] = [10, row + 1];
    const place = { ...key, x, y: height + (row + 0.5) * ROW };
    x += wide;
    return place;
  });
  if (keys.length === 0) return 0;
  const high = (row + 1) * ROW;
  pen.fill('panel', 1, (to) => to.rect(0, height, width, high));
  for (const { hue, words, x, y } of keys) {
    if (hue) pen.fill(hue, 1, (to) => to.rect(x, y - 1.5, 14, 3));
    pen.text(words, hue ? x + 19 : x, y, { ink: 'quiet', size: 11 });
  }
  return high;
}

/** Describes any sampling or aggregation; undefined if everything was drawn. */
export function samplingNote({ sampled, isDense, events }: DrawStats): string | undefined {
  const parts: string[] = [];
  if (isDense) parts.push(`${events.toLocaleString('en')} events as bars`);
  if (sampled > 1) parts.push(`1 of ${sampled.toLocaleString('en')} arrows drawn`);
  return parts.length === 0 ? undefined : parts.join(' · ');
}
