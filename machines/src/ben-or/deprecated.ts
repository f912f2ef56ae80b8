import { consensusCluster, splitInitialValues } from './verify/cluster.ts';
import { deterministicConfiguration } from './verify/model.ts';

/** @deprecated Use `splitInitialValues`. */
export const split = splitInitialValues;

/** @deprecated Use `consensusCluster`. */
export const consensus = consensusCluster;

/** @deprecated Use `deterministicConfiguration`. */
export const deterministic = deterministicConfiguration;
