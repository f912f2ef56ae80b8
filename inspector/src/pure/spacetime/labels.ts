import type { Lettering, Pen } from './pen.ts';

type Point = readonly [x: number, y: number];
type Box = readonly [left: number, top: number, right: number, bottom: number];

/** The width of a letter, about, as a share of its size. */
const LETTER = 0.56;
/** Boxes are looked up in rows of this height, in pixels. */
const ROW = 32;
/** A slanted text takes its room in so many boxes. */
const PIECES = 4;

export const textWidth = (text: string, { size, bold }: Lettering): number =>
  text.length * size * LETTER * (bold ? 1.1 : 1);

/** The texts within a picture. Each takes the first of its places that is free, and all are drawn last, above the lines. */
export class Labels {
  readonly #rows = new Map<number, Box[]>();
  readonly #texts: Parameters<Pen['text']>[] = [];

  /** Keeps later texts out of a box. */
  reserve(box: Box): void {
    for (const row of this.#rowsOf(box)) row.push(box);
  }

  /** `places`: where the middle of the text may stand, the best first. Without a free one, the text is left out. */
  add(text: string, style: Lettering, places: readonly Point[]): void {
    const place = places.find((each) => boxesOf(text, style, each).every((box) => this.#isFree(box)));
    if (place) this.put(text, style, place);
  }

  /** Writes a text whether its place is free or not. */
  put(text: string, style: Lettering, place: Point): void {
    for (const box of boxesOf(text, style, place)) this.reserve(box);
    const shift = style.align === 'center' ? 0 : (textWidth(text, style) / 2) * (style.align === 'right' ? 1 : -1);
    this.#texts.push([text, place[0] + shift, place[1], style]);
  }

  draw(pen: Pen): void {
    for (const text of this.#texts) pen.text(...text);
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

function boxesOf(text: string, style: Lettering, [x, y]: Point): Box[] {
  const count = style.turn ? PIECES : 1;
  const [length, turn] = [textWidth(text, style) / count, ((style.turn ?? 0) * Math.PI) / 180];
  const [dx, dy] = [length * Math.cos(turn), length * Math.sin(turn)];
  const [wide, high] = [Math.max(Math.abs(dx), style.size) / 2 + 1, Math.max(Math.abs(dy), style.size) / 2];
  return Array.from({ length: count }, (_, at) => {
    const by = at - (count - 1) / 2;
    return [x + by * dx - wide, y + by * dy - high, x + by * dx + wide, y + by * dy + high];
  });
}
