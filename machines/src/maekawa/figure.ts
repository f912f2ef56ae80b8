import type { Figure } from '../_shared/figure.ts';

/** A node of Maekawa (1985): the process that asks, and the member of quorums that grants. */
export const figure: Figure = {
  meanings: {
    'process.idle': 'idle',
    'member.free': 'idle',
    'process.requesting': 'waiting',
    'member.inquiring': 'waiting',
    'process.critical': 'good',
    'member.locked': 'active',
  },
  arrows: {
    'process.idle > process.requesting': 'asks its quorum',
    'process.requesting > process.critical': 'has all locks',
    'process.critical > process.idle': 'releases',
    'member.free > member.locked': 'grants a request',
    'member.locked > member.free': 'gets Release',
    'member.locked > member.inquiring': 'an older request arrives',
    'member.inquiring > member.locked': 'gets its lock back',
  },
};
