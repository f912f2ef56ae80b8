import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isObject } from '@synod/protocol/internal/values';
import type { ActorRecord } from '@synod/statechart/internal/host';
import { decodeWith, type EncodedFields, isTaggedValue } from '../../model/app/values.ts';
import { type EntitySource, encodeFields } from './source.ts';

/** A factor on the limits under which no stored value is cut. */
const WHOLE = 20_000;

export const encodeWhole = (source: EntitySource, value: unknown): EncodedFields => encodeFields(source, value, WHOLE);

/** Restores an encoded value. A reference to an actor becomes an empty object. */
export const decodeWhole = (value: unknown): unknown =>
  decodeWith(value, decodeWhole, (lost) => (lost.$ === 'list' ? Uint8Array.from(lost.items as number[]) : {}));

/** Copies an object without its secrets. The app may have named further secrets since it stored the object. */
export const redacted = <T extends object>(source: EntitySource, value: T): T =>
  decodeWhole(encodeWhole(source, value)) as T;

const defined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Redacts the values in a stored actor, but not the names of its states and children. */
export function redactedActor(source: EntitySource, actor: ActorRecord): object {
  const snapshotOf = ({ value, historyValue, children, ended, ...values }: ActorRecord['snapshot']): object => {
    const inner = Object.entries(children ?? {}).map(([id, child]) => [
      id,
      defined({ ...child, snapshot: snapshotOf(child.snapshot) }),
    ]);
    return defined({
      value,
      ...redacted(source, values),
      historyValue,
      ended,
      children: children && Object.fromEntries(inner),
    });
  };
  const timers = actor.timers.map((timer) => ({ ...timer, event: redacted(source, timer.event) }));
  return { ...actor, snapshot: snapshotOf(actor.snapshot), timers };
}

/** The state value of each running machine, by its path. The path of the entity itself is empty. */
export function statesOf({ value, children = {} }: ActorRecord['snapshot'], path = ''): [string, unknown][] {
  const inner = Object.entries(children)
    .filter(([, { snapshot, unlisted }]) => snapshot.children && snapshot.status === 'active' && !unlisted)
    .flatMap(([key, { id = key, snapshot }]) => statesOf(snapshot, path ? `${path}/${id}` : id));
  return [[path, value], ...inner];
}

/** `ExpectedValues` writes this as `expect.anything()`. */
export const VARYING = { $: 'opaque', text: '' };

export const isNullish = (value: unknown): boolean => value == null || Object(value).$ === 'undefined';

/** Replaces the parts of an encoded value that a replay computed differently. Returns `stored` if there are none. */
export function withVaryingParts(stored: unknown, replayed: unknown): unknown {
  if (stored === replayed || Object(replayed).$ === 'actor') return stored;
  if (typeof stored === 'string' && stored.includes(SECRET_PLACEHOLDER) && !isNullish(replayed) && replayed !== '')
    return stored;
  if (!stored || !replayed || typeof stored !== 'object' || typeof replayed !== 'object') return VARYING;
  const own = stored as Record<string, unknown>;
  const other = replayed as Record<string, unknown>;
  if (isObject(own) !== isObject(other) || Object.keys(own).length !== Object.keys(other).length) return VARYING;
  const parts = Object.keys(own)
    .filter((key) => own.$ !== 'error' || key !== 'stack')
    .map((key) => [key, withVaryingParts(own[key], other[key])] as const)
    .filter(([key, part]) => part !== own[key]);
  if (parts.length === 0) return stored;
  if (isTaggedValue(stored) || parts.some(([key]) => isNullish(other[key]))) return VARYING;
  return Object.assign(Array.isArray(stored) ? [] : {}, stored, Object.fromEntries(parts));
}
