// Released names of `synod/inspector/chart` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  activeStates,
  /** @deprecated Use `formatStateValue`. */
  formatStateValue as stateWords,
} from '../model/chart/active.ts';
export type {
  /** @deprecated Internal. */
  ChartDetail,
  /** @deprecated Internal. */
  ChartDetail as Detail,
} from '../model/chart/drawing.ts';
export {
  /** @deprecated Use `chartHighlightsOf`. */
  chartHighlightsOf as marksOf,
} from '../model/chart/marks.ts';
export type {
  /** @deprecated Internal. */
  ChartHighlights,
  /** @deprecated Internal. */
  ChartHighlights as Marks,
} from '../model/chart/picture.ts';
export type {
  /** @deprecated Use `ChartSvgOptions`. */
  ChartSvgOptions as Look,
} from '../model/chart/svg.ts';
