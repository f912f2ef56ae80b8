import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const rumorStory: StoryView = {
  steps: {
    '> infected': 'hears the rumor[ from {from}] and spreads it',
    '> removed': 'loses interest and stops spreading the rumor',
    contact: 'counts its contacts in vain: {count} in a row. At {settings.k} it loses interest',
  },
  changes: { contact: 'count' },
};

export const replicaStory: StoryView = {
  steps: {
    put: 'sets {event.key} to {?event.value}',
    learn: 'learns updates from {from}',
  },
  routineSteps: {
    beginExchange: 'ages its death certificates, discards those that expire, and begins an exchange[ with {to}]',
  },
  changes: { beginExchange: 'lives', put: 'lives', learn: 'lives' },
};
