import type { Address, Oracle } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import type { RaftMessage } from '../messages.ts';

/** Identifies the data in a message of a leader. Undefined if it has none. */
function dataIn(message: RaftMessage): string | undefined {
  if (message.type === 'InstallSnapshot') return `${message.term} part ${message.lastIncludedIndex} ${message.offset}`;
  const hasEntries = message.type === 'AppendEntries' && message.entries.length > 0;
  return hasEntries ? `${message.term} entries ${message.prevLogIndex}` : undefined;
}

/** A copy that a timer or a client causes may wait behind its original, and so fill a slow link. */
export const onlyRepliesCauseCopies: Oracle = {
  name: 'Only Replies Cause Copies',
  about: 'A leader sends the same entries or snapshot part again only after a reply of that follower.',
  source: 'dissertation §10.2.2',
  observe: () => {
    /** By leader and follower, the last data that was sent since the last reply. */
    const unanswered = new Map<Address, Map<Address, string>>();
    return ({ before, after, event, sent }) => {
      if (after.role !== 'server') return true;
      // A new configuration may restart the replication to a server.
      if (
        (before?.context as RaftContext | undefined)?.configurations !== (after.context as RaftContext).configurations
      )
        unanswered.set(after.actor, new Map());
      const last = unanswered.get(after.actor);
      if (event && 'from' in event) last?.delete(event.from as Address);
      return sent.every(({ to, message }) => {
        const data = dataIn(message as RaftMessage);
        if (data === undefined) return true;
        const isCopy = last?.get(to) === data;
        last?.set(to, data);
        return !isCopy;
      });
    };
  },
  evidence: ({ after }) => `The leader ${after.actor} sends data again that may still be on its way.`,
};
