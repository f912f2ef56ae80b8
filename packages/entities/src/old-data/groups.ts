import type { RaftContext } from '@synod/machines/raft';

/** 0.3.0 did not note a group's store. It belongs to the store with `peers` if it has grown, or has one of them. */
export const isOldGroupOfStore = (stored: RaftContext['configurations'], nodes: string[], peers: readonly string[]) =>
  Object.values(stored.at(-1)?.voters ?? {}).some((each) => each?.joined) || peers.some((peer) => nodes.includes(peer));
