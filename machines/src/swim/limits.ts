import type { Metadata } from '@synod/protocol/internal/host';

// Limits for the content of messages, so that no sender can exhaust a receiver's memory.

/** Maximum number of members in a table. */
export const MAX_MEMBERS = 20_000;

/** Maximum number of updates in a message. */
export const MAX_UPDATES = 64;

/** Limits for a member's metadata. */
export const MAX_METADATA = { facts: 16, characters: 256 } as const;

/** Maximum length of a cluster's name. */
export const MAX_CLUSTER_NAME_LENGTH = 128;

/** Whether metadata are within the limits. */
export function fitsMetadataLimits(metadata: Metadata): boolean {
  const facts = Object.entries(metadata);
  return (
    facts.length <= MAX_METADATA.facts &&
    facts.every((fact) => fact.every((text) => text.length <= MAX_METADATA.characters))
  );
}

/**
 * How often a member overrides claims made under its own name.
 * Only a few can remain from before a restart; more mean that another process uses the same name.
 */
export const MAX_NAME_CONFLICTS = 8;

/**
 * The highest incarnation. Higher ones are rejected.
 * So are suspicions and deaths at exactly this one, because no member could refute them:
 * one forged number must not exclude a member permanently.
 */
export const MAX_INCARNATION = 2 ** 32 - 1;

/** The highest sequence number, which marks the messages of a call (calls.ts). No probe reaches it. */
export const CALL = Number.MAX_SAFE_INTEGER;
