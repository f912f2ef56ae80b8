// Released names of `synod/testgen/play-cluster` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  ClusterUnderTest as Cluster,
  /** @deprecated Internal. */
  ClusterUnderTest,
} from './cluster.ts';
export {
  /** @deprecated Internal. */
  ClusterStepFailed,
} from './failure.ts';
export type {
  /** @deprecated Internal. */
  PlayClusterOptions,
  /** @deprecated Internal. */
  PlayedCluster,
} from './play.ts';
