// The entry point `synod/testgen/play-cluster`, imported by generated cluster tests.
// It loads the runtime but not the generator.

export { actor, anything, instance } from '../values/instance.ts';
export { returns } from '../values/returns.ts';
export type { ClusterStart, ClusterStep } from './case.ts';
export { clusterOf } from './cluster.ts';
export { playCluster } from './play.ts';
