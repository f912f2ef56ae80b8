// For Synod's other packages. This entry is not published.

export { type ReplicaComparer, startComparer } from './comparer.ts';
export { HashSum } from './hash-sum.ts';
