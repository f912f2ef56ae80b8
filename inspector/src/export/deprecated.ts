// Released names of `synod/inspector/export` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  ChartChoice,
  /** @deprecated Internal. */
  ChartInTrace,
} from './chart-in.ts';
export type {
  /** @deprecated Internal. */
  MermaidChartOptions,
} from './mermaid-chart.ts';
export type {
  /** @deprecated Internal. */
  SequenceOptions,
} from './mermaid-sequence.ts';
export type {
  /** @deprecated Internal. */
  OtelOptions,
} from './otel.ts';
export type {
  /** @deprecated Internal. */
  Records,
  /** @deprecated Internal. */
  TracePosition,
  /** @deprecated Internal. */
  TracePosition as Place,
  /** @deprecated Internal. */
  TraceSelection,
  /** @deprecated Internal. */
  TraceSelection as Selection,
} from './records.ts';
export {
  /** @deprecated Internal. */
  SCXML_EXTENSION,
  /** @deprecated Internal. */
  type ScxmlOptions,
} from './scxml.ts';
export {
  /** @deprecated Internal. */
  SHIVIZ_PATTERN,
} from './shiviz.ts';
export type {
  /** @deprecated Internal. */
  SvgSpacetimeOptions,
} from './svg-spacetime.ts';
