import type { Drawing } from '../../src/model/chart/drawing.ts';
import { CHART_FONTS } from '../../src/model/chart/text.ts';

type Size = Pick<Drawing, 'width' | 'height'>;

/** The scale at which a chart's smallest text is 11 pixels. Charts scroll instead of shrinking further. */
export const MIN_LEGIBLE_SCALE = 11.05 / CHART_FONTS.plain.size;

/** A container's aspect ratio, rounded to coarse steps so that small resizes need no new layout. */
export const roundedAspectRatio = ({ width, height }: Size): number =>
  1.1 ** Math.round(Math.log(width / height) / Math.log(1.1));
