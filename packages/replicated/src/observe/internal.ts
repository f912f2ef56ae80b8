// For Synod's other packages. This entry is not published.

export { comparisonMetrics } from './comparisons.ts';
export { BucketHistogram, DurationHistogram } from './histogram.ts';
export { METRICS_TYPE, type MetricSample, MetricsRegistry, type ScrapedMetric } from './registry.ts';
export { contextBelow, parseTraceparent, sdkTracer, traceparentOf } from './tracing.ts';
