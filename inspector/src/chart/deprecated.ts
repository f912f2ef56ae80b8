// Released names of `synod/inspector/chart` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  activeStates,
  /** @deprecated Use `formatStateValue`. */
  formatStateValue as stateWords,
} from '../pure/chart/active.ts';
export type {
  /** @deprecated Internal. */
  ChartDetail,
  /** @deprecated Internal. */
  ChartDetail as Detail,
} from '../pure/chart/drawing.ts';
export {
  /** @deprecated Use `chartHighlightsOf`. */
  chartHighlightsOf as marksOf,
} from '../pure/chart/marks.ts';
export type {
  /** @deprecated Internal. */
  ChartHighlights,
  /** @deprecated Internal. */
  ChartHighlights as Marks,
} from '../pure/chart/picture.ts';
export type {
  /** @deprecated Use `ChartSvgOptions`. */
  ChartSvgOptions as Look,
} from '../pure/chart/svg.ts';
