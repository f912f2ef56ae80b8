import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { timeOf } from '../events.ts';
import { sendSnapshotPart } from '../extensions/snapshots.ts';
import { act } from '../rules.ts';
import { featureMutant, LIVENESS_PROPERTIES } from './feature-mutants.ts';

// Mistakes that show only on slow links.

export const linkMutants: readonly Mutant[] = [
  featureMutant(
    'never-waits-longer',
    'A candidate gives up after the same timeout in each election, although its votes or their confirmations always come later.',
    '§5.6: broadcastTime ≪ electionTimeout',
    { mutate: replacing({ measureRoundTrip: act(() => ({})) }), violates: LIVENESS_PROPERTIES },
  ),
  featureMutant(
    'repeats-snapshot-part',
    'A leader sends the current part of a snapshot again with each heartbeat and write, so copies fill a slow link.',
    '§7',
    {
      mutate: replacing({
        askAfterParts: act((server, event) => ({
          send: server.peers.flatMap((peer) => {
            const transfer = server.installing[peer];
            return transfer ? sendSnapshotPart(server, peer, transfer.offset, timeOf(event)).send : [];
          }),
        })),
      }),
      violates: ['Only Replies Cause Copies'],
    },
  ),
];
