import { SynodError } from '@synod/protocol';
import type { MemberView, Metadata } from '@synod/protocol/internal/host';

/** Limits for the embedder's metadata: entries, and characters per key or value. The runtime adds its own entries. */
const MAX_FACTS = 12;
const MAX_CHARACTERS = 256;

/** The metadata keys that the runtime uses. */
export const METADATA_KEYS = {
  /** The URL at which the node listens. */
  url: 'url',
  /** Identifies the node's incarnation. When it changes, the node's earlier actors have ended. */
  life: 'life',
  /** The node's position in the order of joining. The oldest member has the lowest. */
  age: 'age',
  /** The node's purpose, set by the embedder. A split-brain strategy may count only members of one role. */
  role: 'role',
} as const;

/** @throws SynodError `METADATA_INVALID`. */
export function checkMetadata(metadata: Metadata): void {
  const facts = Object.entries(metadata);
  if (facts.length > MAX_FACTS)
    throw invalidMetadata(`there are ${facts.length} entries, but at most ${MAX_FACTS} are allowed`);
  for (const [key, value] of facts) {
    if (key === METADATA_KEYS.life || key === METADATA_KEYS.age)
      throw invalidMetadata(`"${key}" is reserved for the runtime`);
    const isText = typeof value === 'string' && key.length > 0;
    if (!isText || key.length > MAX_CHARACTERS || value.length > MAX_CHARACTERS) {
      throw invalidMetadata(`"${key.slice(0, 50)}" must be a string of at most ${MAX_CHARACTERS} characters`);
    }
  }
}

export const incarnationIdOf = ({ metadata }: MemberView): string | undefined => metadata[METADATA_KEYS.life];

/** Returns how often a node has started on its disk. The id of its incarnation begins with this number. */
export const startsOf = (metadata: Metadata): number => Number.parseInt(metadata[METADATA_KEYS.life] ?? '', 10);

/** Returns a member's position in the order of joining, from 1; undefined while unknown. */
export function joinOrderOf({ metadata }: MemberView): number | undefined {
  const age = Number(metadata[METADATA_KEYS.age]);
  return Number.isSafeInteger(age) && age > 0 ? age : undefined;
}

/** Returns the `age` of a new member: one more than the highest known, like a Lamport clock. */
export const nextJoinOrder = (members: Iterable<MemberView>): number => {
  let oldest = 0;
  for (const member of members) oldest = Math.max(oldest, joinOrderOf(member) ?? 0);
  return oldest + 1;
};

const invalidMetadata = (why: string) => new SynodError('METADATA_INVALID', `Invalid metadata: ${why}.`);
