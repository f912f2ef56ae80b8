// Limits for messages and requests, so that no sender can exhaust a receiver's memory. Schemas and rules enforce them.

/** Maximum length of a fact's key. The minimum is 1. */
export const MAX_KEY_LENGTH = 256;

/** Maximum length of a fact's value. */
export const MAX_VALUE_LENGTH = 8_192;

/** Maximum length of a rumour. */
export const MAX_RUMOR_LENGTH = 4_096;

/** A death certificate is discarded after about this many later writes of its owner, even before its retention ends. */
export const CERTIFICATE_WRITES = 1_024;

/** Maximum number of facts of one owner. Death certificates are discarded to make room. */
export const MAX_FACTS = 10_000;

/** Maximum number of owners in one replica. */
export const MAX_OWNERS = 20_000;

/** Maximum number of entries, versions or hashes in one message. */
export const MAX_ITEMS_PER_MESSAGE = 1_024;

/**
 * The highest valid version or epoch. Epochs wrap around to 1 after it. As a Unix time in milliseconds, it falls in
 * the year 10889.
 */
export const MAX_COUNT = 2 ** 48 - 1;

/** Maximum length of a path in the hash tree: more levels than 20,000 owners need. */
export const MAX_MERKLE_DEPTH = 8;
