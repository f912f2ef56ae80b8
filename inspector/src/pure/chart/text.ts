import { truncateText } from '@synod/protocol/internal';

// Text widths for the layout: measured on a canvas in the browser, estimated elsewhere.

/** The fonts of a chart. */
export type ChartFont = 'title' | 'event' | 'plain';

/** The width of `text` in pixels. */
export type MeasureText = (text: string, font: ChartFont) => number;

/** The size and weight of each font. Must match the style sheet. */
export const CHART_FONTS: Readonly<Record<ChartFont, { readonly size: number; readonly weight: number }>> = {
  title: { size: 13, weight: 600 },
  event: { size: 11.5, weight: 600 },
  plain: { size: 11.5, weight: 400 },
};

// Character classes for estimating widths in hundredths of an em, erring on the wide side.
const NARROW = new Set("iIlj.,:;'|![]()/ ");
const WIDE = new Set('mwMW@%→');

function advance(char: string): number {
  if (NARROW.has(char)) return 37;
  if (WIDE.has(char)) return 98;
  if (char >= 'A' && char <= 'Z') return 74;
  return char < '\u0080' ? 63 : 105;
}

/** Estimates a text's width without a font, slightly above that of system fonts. */
export const estimateTextWidth: MeasureText = (text, font) => {
  let hundredths = 0;
  for (const char of text) hundredths += advance(char);
  return (hundredths / 100) * CHART_FONTS[font].size * (CHART_FONTS[font].weight > 500 ? 1.06 : 1);
};

/** Truncates a name, so that a long one cannot distort the chart. */
export const truncateName = (text: string, length = 48): string => truncateText(text, length);
