import { type Address, nodeOf } from '@synod/protocol';
import type { CoordinatorContext, ParticipantContext } from './context.ts';

// The weighted votes of Skeen, *A Quorum-Based Commit Protocol* (1982).

type Process = CoordinatorContext | ParticipantContext;

/** Whether `members` have the votes of most nodes, or of half of the nodes with the coordinator's among them. */
function haveMostNodes(process: Process, members: readonly Address[]): boolean {
  const coordinator = 'coordinator' in process ? process.coordinator : process.self;
  const processes = [coordinator, ...process.participants];
  const nodes = processes.map((each) => nodeOf(each));
  // The first process of each node casts that node's vote.
  const voters = processes.filter((each, index) => nodes.indexOf(nodeOf(each)) === index);
  const votes = voters.filter((each) => members.includes(each)).length;
  return 2 * votes === voters.length ? members.includes(coordinator) : 2 * votes > voters.length;
}

/** Whether `members` are a quorum. Without `votesByNode`, each participant has one vote, and the coordinator none. */
export const isQuorum = (
  process: Process,
  quorum: 'commitQuorum' | 'abortQuorum',
  members: readonly Address[],
): boolean =>
  process.votesByNode
    ? haveMostNodes(process, members)
    : process.participants.filter((each) => members.includes(each)).length >= process.settings[quorum];
