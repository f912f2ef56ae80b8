import type { ColourName, DrawingSurface, TextStyle } from './pen.ts';

type Point = readonly [x: number, y: number];
type Box = readonly [left: number, top: number, right: number, bottom: number];

interface LabelStyle extends TextStyle {
  /** The colour of a box behind a centred label. */
  readonly background?: ColourName;
}

/** A line that labels avoid, except those of its own `type`. */
interface Obstacle {
  readonly type: string;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/** The approximate width of a character, as a fraction of the font size. */
const LETTER = 0.56;
/** The row height of the spatial index, in pixels. */
const ROW = 32;
/** The number of boxes that approximate a rotated label. */
const PIECES = 4;

export const textWidth = (text: string, { size, bold }: TextStyle): number =>
  text.length * size * LETTER * (bold ? 1.1 : 1);

/** Places a diagram's labels without overlaps. They are drawn last, above the lines. */
export class LabelPlacer {
  readonly #rows = new Map<number, Box[]>();
  readonly #texts: [text: string, x: number, y: number, style: LabelStyle][] = [];
  obstacles: readonly Obstacle[] = [];

  /** Keeps later labels out of a box. */
  reserve(box: Box): void {
    for (const row of this.#rowsOf(box)) row.push(box);
  }

  /** Centres a label on the first of `places` where it covers no label and no obstacle. False if there is none. */
  add(text: string, style: LabelStyle, places: readonly Point[], type?: string): boolean {
    const isClear = (box: Box) =>
      this.#isFree(box) && !this.obstacles.some((line) => line.type !== type && crosses(line, box));
    const place = places.find((each) => boxesOf(text, style, each).every(isClear));
    if (place) this.put(text, style, place);
    return place !== undefined;
  }

  /** Like `add`, for a label that must appear: it covers an obstacle if need be, or else another label. */
  require(text: string, style: LabelStyle, places: readonly Point[], type?: string): void {
    if (this.add(text, style, places, type)) return;
    const place = places.find((each) => boxesOf(text, style, each).every((box) => this.#isFree(box))) ?? places[0];
    if (place) this.put(text, style, place);
  }

  /** Places a label even if it overlaps another. */
  put(text: string, style: LabelStyle, place: Point): void {
    for (const [left, top, right, bottom] of boxesOf(text, style, place))
      this.reserve([left - 6, top - 1, right + 6, bottom + 1]);
    const shift = style.align === 'center' ? 0 : (textWidth(text, style) / 2) * (style.align === 'right' ? 1 : -1);
    this.#texts.push([text, place[0] + shift, place[1], style]);
  }

  draw(pen: DrawingSurface): void {
    // A label along an arrow interrupts it. The halo alone would let the line show between the letters.
    for (const [text, x, y, style] of this.#texts) {
      if (style.turn === undefined) continue;
      const [dx, dy] = alongLabel(style, textWidth(text, style) / 2);
      pen.stroke({ ink: 'panel', width: style.size * 0.75 }, (to) => {
        to.move(x - dx, y - dy);
        to.line(x + dx, y + dy);
      });
    }
    for (const [text, x, y, style] of this.#texts) {
      if (style.background)
        for (const [left, top, right, bottom] of boxesOf(text, style, [x, y]))
          pen.fill(style.background, 1, (to) => to.rect(left, top, right - left, bottom - top));
      pen.text(text, x, y, style);
    }
  }

  #isFree(box: Box): boolean {
    const meets = ([left, top, right, bottom]: Box) =>
      left < box[2] && right > box[0] && top < box[3] && bottom > box[1];
    return !this.#rowsOf(box).some((row) => row.some(meets));
  }

  #rowsOf([, top, , bottom]: Box): Box[][] {
    const rows: Box[][] = [];
    for (let at = Math.floor(top / ROW); at <= bottom / ROW; at++) {
      const row = this.#rows.get(at) ?? [];
      this.#rows.set(at, row);
      rows.push(row);
    }
    return rows;
  }
}

function crosses({ x1, y1, x2, y2 }: Obstacle, [left, top, right, bottom]: Box): boolean {
  const from = Math.max(left, Math.min(x1, x2));
  const to = Math.min(right, Math.max(x1, x2));
  if (from > to) return false;
  const heights = x1 === x2 ? [y1, y2] : [from, to].map((x) => y1 + ((y2 - y1) * (x - x1)) / (x2 - x1));
  return Math.min(...heights) < bottom && Math.max(...heights) > top;
}

function alongLabel({ turn = 0 }: TextStyle, length: number): Point {
  const angle = (turn * Math.PI) / 180;
  return [length * Math.cos(angle), length * Math.sin(angle)];
}

function boxesOf(text: string, style: LabelStyle, [x, y]: Point): Box[] {
  const count = style.turn ? PIECES : 1;
  const [dx, dy] = alongLabel(style, textWidth(text, style) / count);
  const padding = style.background ? 3 : 0;
  const wide = Math.max(Math.abs(dx), style.size) / 2 + 1 + padding;
  const high = Math.max(Math.abs(dy), style.size) / 2 + padding;
  return Array.from({ length: count }, (_, at) => {
    const by = at - (count - 1) / 2;
    return [x + by * dx - wide, y + by * dy - high, x + by * dx + wide, y + by * dy + high];
  });
}
