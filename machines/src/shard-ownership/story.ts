import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const instanceStory: StoryView = {
  steps: {
    '> open.lease.held.handedOver': 'has handed over all its shards',
    '> open.lease.held.leaving': 'starts to hand over its shards',
    '> open.lease.held': 'gets a lease',
    '> open.lease.lapsed': 'stops serving, because its lease has ended',
    '> closed': 'removes itself from the table',
    evictSilent: 'evicts {event.id}, whose heartbeat has stopped',
    noteDrained: 'has drained shards, and assigns them to their next owner',
    sendUpdate: '',
    renewLease: '',
  },
  emits: { 'owner.table': '' },
  routine: { message: 'Update', name: 'heartbeat', empty: 'assign' },
};

export const ownershipStoreStory: StoryView = {
  steps: {
    applyUpdate: '',
    write: '',
    answer: '',
    refuse: 'refuses a commit of {from} to shard {event.shard} under token {event.token}',
  },
};

export const shardServerStory: StoryView = {
  steps: {
    scan: 'acquires {event.grants} of the shards',
    startDraining: 'drains {event.grants} of its shards',
    stop: 'loses {event.grants} of its shards',
    noteStored: '',
    commitSteps: '',
  },
};
