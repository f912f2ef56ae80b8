import { specification } from '@synod/machines/raft';
import { clusterOf, playCluster } from '@synod/testgen/play-cluster';

// `synod generate raft --cluster` writes such tests, with their steps.
await playCluster(clusterOf(specification, 'election', 2), {
  start: [
    { at: 'raft@n1', state: 'follower' },
    { at: 'raft@n2', state: 'follower' },
  ],
  steps: [],
});
