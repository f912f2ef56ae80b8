import { CHART_FONTS } from '../../src/model/chart/text.ts';

/** The scale at which a chart's smallest text is 11 pixels. Charts scroll instead of shrinking further. */
export const MIN_LEGIBLE_SCALE = 11.05 / CHART_FONTS.plain.size;
