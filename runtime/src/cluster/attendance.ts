import type { MemberView } from '@synod/protocol/internal/host';
import { splitMemberOf } from './resolver.ts';
import type { SplitMember } from './split-brain.ts';

// Records each member's answers, which decide for which side of a split it counts. Times are numbers of rounds.

export const NEVER = Number.POSITIVE_INFINITY;

/** The time between the last answer of a member that left or restarted, and the arrival of its next incarnation. */
export interface Absence {
  readonly from: number;
  until: number;
  /** When this node learnt that the incarnation had ended. */
  readonly noticedAt: number;
  /** Whether the member was silent by then. It may have left on another side, which still counts it. */
  readonly wasSilent: boolean;
}

export interface Attendance {
  member: MemberView;
  /** Breaks ties in the order of calls, differently on each node. */
  readonly rank: number;
  readonly arrivedAt: number;
  answeredAt: number;
  /** When the member last called this node. */
  calledAt: number;
  /** When the first unanswered call was made. Infinite while there is none. */
  silentSince: number;
  /** When the membership protocol reported the current status. */
  statusSince: number;
  /** The absences that a silent member may not know of. */
  absences: Absence[];
}

export const hasLeft = ({ absences }: Attendance): boolean => absences.at(-1)?.until === NEVER;

/**
 * Assigns the members to the sides of a split. A member that answered after the others fell silent was on this side,
 * and the other side counts it as unreachable. It therefore keeps counting for this side after it has left.
 */
export function sidesOf(roll: readonly Attendance[], silent: readonly Attendance[]): SplitMember[] {
  const unreachable = new Set(silent);
  const splitAt = Math.min(...silent.map(({ silentSince }) => silentSince));
  const wholeAt = Math.min(...silent.map(({ answeredAt }) => answeredAt));
  const overlapsCut = ({ from, until }: Absence) =>
    silent.some(({ silentSince }) => from <= silentSince && silentSince <= until);
  return roll.flatMap((each) => {
    const { member, arrivedAt, absences } = each;
    const wasApart = absences.some((absence) => absence.wasSilent && (absence.until === NEVER || overlapsCut(absence)));
    const isReachable = !wasApart && !unreachable.has(each);
    // The other side may know that the member has left, and then does not count it.
    if (isReachable && absences.some(overlapsCut)) return [];
    return { ...splitMemberOf(member, isReachable, arrivedAt >= splitAt), isRecent: arrivedAt >= wholeAt };
  });
}
