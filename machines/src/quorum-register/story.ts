import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const coordinatorStory: StoryView = {
  steps: {
    giveUp: 'reaches no quorum and gives up the operation',
    '> propagating': 'has heard a quorum and sends the latest version to the replicas',
    '> querying': 'asks the replicas for their versions',
  },
};

export const replicaStory: StoryView = {
  steps: {
    adopt: 'stores the newer value[ {event.row.value}] from {from}',
  },
};
