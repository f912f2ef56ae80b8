// The times within which a cluster must have recovered.

/** Periods until all nodes know the same members. */
export const MEMBERS_PERIODS = 120;

/** Periods until a registered or removed name is known on all members. */
export const NAMES_PERIODS = 60;

/** Periods after which no message names a member or a name that has gone. */
export const SILENCE_PERIODS = 1_500;

/** Milliseconds until two nodes are connected, and until a command succeeds. */
export const SERVICE_MS = 30_000;

/** Milliseconds until a lock is granted or a singleton answers, in addition to two leases. */
export const LOCK_MS = 30_000;

/** A transfer may take this multiple of the time that its bytes need on the link. */
export const TRANSFER_FACTOR = 3;
