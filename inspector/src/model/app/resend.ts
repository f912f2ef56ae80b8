import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { BUILT_IN_ERRORS, isObject } from '@synod/protocol/internal/values';
import { fieldCode } from './generated-values.ts';
import { decodeFieldName, isOmittedRest, isTaggedValue, SNAPSHOT_FIELDS, type TaggedValue } from './values.ts';

const LOST: Readonly<Partial<Record<TaggedValue['$'], string>>> = {
  more: 'was not recorded in full',
  cycle: 'contains itself',
  symbol: 'is a symbol',
  function: 'is a function',
  node: 'is a DOM node',
  actor: 'is an actor',
  file: 'is a file',
  opaque: 'has contents that were not recorded',
};

/** Names the first part of a recorded value that cannot be restored, as in `event.link has a hidden value`. */
export function lostPartOf(value: unknown, path = 'event'): string | undefined {
  if (typeof value === 'string') {
    if (value.startsWith('(unreadable: ')) return `${path} could not be read`;
    return value.includes(SECRET_PLACEHOLDER) ? `${path} has a hidden value` : undefined;
  }
  if (isTaggedValue(value)) return lostInTagged(value, path);
  if (!isObject(value) && !Array.isArray(value)) return undefined;
  if (Object.keys(value).join() === SNAPSHOT_FIELDS.join()) return `${path} is a snapshot`;
  for (const [key, part] of Object.entries(value)) {
    if (key.includes(SECRET_PLACEHOLDER)) return `${path} has a hidden key`;
    const inner = Array.isArray(value) ? `${path}[${key}]` : fieldCode(path, decodeFieldName(key));
    const lost = lostPartOf(part, isOmittedRest(part) ? path : inner);
    if (lost) return lost;
  }
  return undefined;
}

function lostInTagged(value: TaggedValue, path: string): string | undefined {
  if (LOST[value.$]) return `${path} ${LOST[value.$]}`;
  if ('custom' in value) return `${path} is a collection of a custom class`;
  if (value.$ === 'map') return lostPartOf(value.entries, path);
  if (value.$ === 'list' && value.name === 'Set') return lostPartOf(value.items, path);
  if (value.$ === 'error' && BUILT_IN_ERRORS.some(({ name }) => name === value.name))
    return lostPartOf({ message: value.message, ...value.fields }, path);
  if ('name' in value) return `${path} is an instance of ${value.name}`;
  return 'text' in value ? lostPartOf(value.text, path) : undefined;
}

/** The largest event that fits into a page's frame, beside the actor's address. */
export const MAX_EVENT_BYTES = 15_000;

/** Says why the page cannot send a recorded event as the app sent it. Undefined if it can. */
export function resendObstacleOf(event: object, isSerialized: boolean, inexact?: string): string | undefined {
  if (isSerialized && Object.keys(event).length > 1) return 'the option "serialize" may have changed its fields';
  const isLarge = new TextEncoder().encode(JSON.stringify(event)).length > MAX_EVENT_BYTES;
  return lostPartOf(event) ?? (isLarge ? `it is larger than ${MAX_EVENT_BYTES / 1000} kB` : inexact);
}
