import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { guard } from '../context.ts';
import { releaseRepliesUpTo } from '../primary.ts';

const LOST = ['Nothing Acknowledged Is Lost', 'Linearizability'];

export const mutants: readonly Mutant[] = [
  {
    name: 'answers-early',
    mistake: 'A synchronous primary answers before its backups have the write.',
    source: 'the write quorum is the whole view',
    role: 'server',
    mutate: replacing({ release: releaseRepliesUpTo(({ log }) => log.length) }),
    violates: LOST,
    check: { model: 'synchronous' },
    simulate: { simulation: 'synchronous', faults: ['partition'], seeds: 10, seconds: 30 },
  },
  {
    name: 'reads-alone',
    mistake: 'A synchronous primary answers a read without asking its backups, although it may have been replaced.',
    source: 'only a lease would allow local reads',
    role: 'server',
    mutate: replacing({ isLocalRead: guard('request', (_, { request }) => request.type === 'Read') }),
    violates: ['Fresh Reads', 'Linearizability'],
    check: { model: 'former-primary' },
    simulate: { simulation: 'synchronous', faults: ['partition'], seeds: 10, seconds: 30 },
  },
  {
    name: 'activates-early',
    mistake: 'The view service makes a view active at any ping, so a backup that has not caught up may become primary.',
    source: 'Vertical Paxos II: a configuration becomes active after the state transfer',
    role: 'viewService',
    mutate: replacing({ isComplete: guard(() => true) }),
    violates: LOST,
    check: { model: 'catch-up' },
  },
  {
    name: 'writes-twice',
    mistake: 'The primary executes each copy of a forwarded write.',
    source: 'the network may duplicate messages',
    role: 'server',
    mutate: replacing({ isFirstCopy: guard(() => true) }),
    violates: ['Linearizability'],
    simulate: { simulation: 'synchronous', faults: ['duplicate'], seeds: 10, seconds: 30 },
  },
];
