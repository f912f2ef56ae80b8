// `synod/testgen/play-cluster`: what the generated tests of several machines import. They run in the runtime, but need no generator.
export { actor, anything, instance } from '../write/instance.ts';
export { returns } from '../write/returns.ts';
export type { ClusterStart, ClusterStep } from './case.ts';
export { type Cluster, clusterOf } from './cluster.ts';
export { ClusterStepFailed } from './failure.ts';
export { type PlayClusterOptions, type PlayedCluster, playCluster } from './play.ts';
