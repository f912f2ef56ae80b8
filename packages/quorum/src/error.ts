/** Codes of errors in quorum systems and hash rings. The codes are stable. */
export type QuorumErrorCode =
  /** The quorum system has no members, or its structure is invalid. */
  | 'QUORUM_INVALID'
  /** The system has too many members to list its quorums. */
  | 'QUORUM_TOO_LARGE'
  /** Two quorums that should intersect have no common member. */
  | 'QUORUM_DISJOINT'
  /** A weight, a count or a key for a hash ring is invalid. */
  | 'RING_INVALID'
  /** A hash ring has no node that could own a key. */
  | 'RING_EMPTY';

/** An error with a stable `code` for programs, and a message that says what to do. */
export class QuorumError extends Error {
  override readonly name = 'QuorumError';
  readonly code: QuorumErrorCode;
  /** Data for programs. For `QUORUM_DISJOINT`: the two quorums, as `read` and `write`. */
  readonly details: Readonly<Record<string, unknown>>;

  constructor(code: QuorumErrorCode, message: string, details: Readonly<Record<string, unknown>> = {}) {
    super(message);
    this.code = code;
    this.details = details;
  }
}
