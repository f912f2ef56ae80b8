import { CHART_FONTS, type ChartFont, type MeasureText, truncateToFit } from '../../../src/model/chart/text.ts';
import { measureByCanvas } from '../../../widgets/chart/measure.ts';

let measure: MeasureText | undefined;
const widths = new Map<string, number>();
const MAX_KEPT = 2_000;

/** The width of a text at a font size, in pixels. Cached, because chips need it every frame. */
export function measureText(text: string, size: number, font: ChartFont = 'plain'): number {
  measure ??= measureByCanvas(document.body);
  if (widths.size > MAX_KEPT) widths.clear();
  const key = `${font} ${text}`;
  const width = widths.get(key) ?? measure(text, font) / CHART_FONTS[font].size;
  widths.set(key, width);
  return width * size;
}

export const measureLabel: MeasureText = (text, font) => measureText(text, CHART_FONTS[font].size, font);

/** Truncates text to a width, with an ellipsis. */
export const truncateToWidth = (text: string, width: number, size: number): string =>
  truncateToFit(text, (part) => measureText(part, size) <= width);

/** Wraps text into at most `most` lines. */
export function wrapText(text: string, width: number, size: number, most: number): readonly string[] {
  const lines: string[] = [];
  for (const word of most > 0 ? text.split(/\s+/).filter(Boolean) : []) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length === 0 || (lines.length < most && measureText(longer, size) > width)) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines.map((line) => truncateToWidth(line, width, size));
}
