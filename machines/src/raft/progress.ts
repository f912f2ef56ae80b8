import type { Address } from '@synod/protocol';
import { createEngine } from '@synod/statechart';
import { setup } from 'xstate';

type ProgressEvent =
  /** The follower's log disagrees at nextIndex − 1, or lacks that entry; or its disk is full. */
  | { readonly type: 'refused' }
  /** The follower's log agrees up to nextIndex − 1. */
  | { readonly type: 'agreed' }
  /** The follower lacks entries that a snapshot has replaced. */
  | { readonly type: 'compacted' }
  /** The follower has installed the snapshot. */
  | { readonly type: 'installed' };

/** How a leader brings one follower up to date. The leader keeps the state for each of them. */
export const progressMachine = setup({ types: { events: {} as ProgressEvent } }).createMachine({
  id: 'progress',
  initial: 'replicate',
  states: {
    replicate: {
      description: 'It gets new entries at once, without an answer to the ones before (dissertation §10.2.2)',
      on: { refused: 'probe', compacted: 'snapshot' },
    },
    probe: {
      description: 'Its log disagrees. It gets no more entries until an answer says where it agrees (§5.3)',
      on: { agreed: 'replicate', compacted: 'snapshot' },
    },
    snapshot: {
      description: 'It gets a snapshot in place of entries that the log has no longer (§7)',
      on: { installed: 'replicate' },
    },
  },
});

export type ProgressState = 'replicate' | 'probe' | 'snapshot';
export type FollowerProgress = Readonly<Record<Address, ProgressState>>;

/** The chart as a lookup table, for speed: a leader consults it for every reply. */
const table: ReadonlyMap<string, ProgressState> = new Map(
  (['replicate', 'probe', 'snapshot'] as const).flatMap((state) =>
    progressMachine.events.map((type) => {
      const before = progressMachine.resolveState({ value: state });
      return [`${state} ${type}`, createEngine(progressMachine).step(before, { type }).snapshot.value as ProgressState];
    }),
  ),
);

/** The progress of all followers after an event of `peer`. */
export function advanceProgress(
  progress: FollowerProgress,
  peer: Address,
  type: ProgressEvent['type'],
): FollowerProgress {
  const before = progress[peer] ?? 'replicate';
  const after = table.get(`${before} ${type}`) as ProgressState;
  return after === progress[peer] ? progress : { ...progress, [peer]: after };
}
