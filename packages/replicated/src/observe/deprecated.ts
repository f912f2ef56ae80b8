// Released names of `synod/replicated/observe` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  BucketHistogram,
  /** @deprecated Internal. */
  DurationHistogram,
} from './histogram.ts';
export {
  /** @deprecated Internal. */
  METRICS_TYPE,
  /** @deprecated Internal. */
  type MetricSample,
  /** @deprecated Internal. */
  MetricsRegistry,
  /** @deprecated Internal. */
  type ScrapedMetric,
} from './registry.ts';
export {
  /** @deprecated Internal. */
  contextBelow,
  /** @deprecated Internal. */
  parseTraceparent,
  /** @deprecated Internal. */
  sdkTracer,
  /** @deprecated Internal. */
  traceparentOf,
} from './tracing.ts';
