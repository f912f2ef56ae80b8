import { type ReplicaComparison, verdictOfComparison } from '../compare/comparison.ts';
import type { MetricSample, ScrapedMetric } from './registry.ts';

type Result = Pick<ReplicaComparison, 'groups' | 'time'>;

/** The metrics of comparisons, with one label. A result has no sample unless at least two replicas were compared. */
export function comparisonMetrics<TData>(
  label: string,
  resultsOf: (scrape: TData) => readonly (readonly [label: string | number, result: Result | undefined])[],
): ScrapedMetric<TData>[] {
  const metric = (name: string, help: string, value: (result: Result) => MetricSample[0]): ScrapedMetric<TData> => ({
    name,
    help,
    labels: [label],
    samples: (scrape) =>
      resultsOf(scrape).flatMap(([key, result]) =>
        result && verdictOfComparison(result) !== 'unknown' ? [[value(result), key] as const] : [],
      ),
  });
  return [
    metric(
      'synod_replicas_differ',
      '1 if replicas have different states.',
      (it) => verdictOfComparison(it) === 'different',
    ),
    metric('synod_replicas_compared', 'Replicas in the last comparison.', (it) => it.groups.flat().length),
    metric('synod_replicas_compared_timestamp_seconds', 'When that comparison ended.', (it) => it.time / 1_000),
  ];
}
