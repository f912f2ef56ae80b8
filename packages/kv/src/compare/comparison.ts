import { comparisonSchema as replicaComparison } from '@synod/replicated/internal/comparison';
import * as v from 'valibot';

export { describeComparison, laterComparison, verdictOfComparison } from '@synod/replicated/internal/comparison';

/** The store compares no answers. */
export const comparisonSchema = v.omit(replicaComparison, ['firstDifference']);

/** The result of comparing the replicas of one shard. */
export type KvComparison = Readonly<v.InferOutput<typeof comparisonSchema>>;

export const comparisonList = v.object({ comparisons: v.pipe(v.array(comparisonSchema), v.readonly()) });
