import type { Findings } from './eraser.ts';
import type { HeldMessages } from './held-messages.ts';

const ALWAYS = [
  'backups and exports',
  "the database's log and old pages, or Raft's log and snapshots",
  'traces and log lines',
  'other entities, and the messages that they keep in another store',
];

export const listOf = (names: Iterable<string>): string =>
  [...names]
    .sort()
    .map((name) => JSON.stringify(name))
    .join(', ');

/** Names the places that may still have an erased value, beginning with those that concern this entity. */
export function unreachedPlaces(
  findings: Findings,
  formerNames: ReadonlySet<string>,
  { unreadable, sending, closed }: Pick<HeldMessages, 'unreadable' | 'sending' | 'closed'>,
  { hasOldFields, hasOldKeys, hasOldVersions }: Record<'hasOldFields' | 'hasOldKeys' | 'hasOldVersions', boolean>,
): string[] {
  const { hasLeftTexts, withShortValues, withKeys, withCopies, withOwnId, redacted } = findings;
  return [
    withCopies.size > 0 && `the fields ${listOf(withCopies)}, which have an erased text and were kept`,
    // The search of the bytes cannot tell a kept field from another place.
    hasLeftTexts &&
      `an id, a key, a name or binary data of this entity, in which an erased text ${withCopies.size > 0 ? 'may also be' : 'was found'}`,
    redacted.length > 0 &&
      `copies of earlier values of ${listOf(redacted)} in errors and other fields, because the history has these values redacted`,
    withOwnId.size > 0 && `the entity's own id in ${listOf(withOwnId)}`,
    withShortValues.size > 0 &&
      `copies of ${listOf(withShortValues)} under other names, unless they are texts of at least 8 characters`,
    withKeys.size > 0 && `the keys of the objects in ${listOf(withKeys)}`,
    formerNames.size > 0 &&
      `the fields ${listOf(formerNames)} of an earlier version, from which a migration makes a named one`,
    hasOldVersions && 'values that an earlier version of the machine has stored under another name',
    hasOldKeys && 'the hashes of the events of older idempotency keys, until these expire',
    hasOldFields &&
      'the values that the option fields has computed for lists; call migrateAll in the app to renew them',
    !!closed?.length && `the messages of the kinds ${listOf(closed)}, which are not open on this instance`,
    unreadable.size > 0 && `the messages in unreadable rows of the kinds ${listOf(unreadable)}`,
    sending.size > 0 &&
      `a message of the kinds ${listOf(sending)} that a host was just delivering; erase again once it has arrived`,
    ...ALWAYS,
    !closed && 'the messages of any kind that is not open on this instance',
  ].filter((text) => typeof text === 'string');
}
