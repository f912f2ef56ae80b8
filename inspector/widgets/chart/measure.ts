import { CHART_FONTS, type MeasureText } from '../../src/model/chart/text.ts';

/** Measures text in an element's font, rounding up. */
export function measureByCanvas(element: Element): MeasureText {
  const context = document.createElement('canvas').getContext('2d');
  const family = getComputedStyle(element).fontFamily;
  return (text, font) => {
    if (!context) return text.length * CHART_FONTS[font].size;
    context.font = `${CHART_FONTS[font].weight} ${CHART_FONTS[font].size}px ${family}`;
    return Math.ceil(context.measureText(text).width) + 1;
  };
}
