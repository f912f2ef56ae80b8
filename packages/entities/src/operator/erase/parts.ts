import { isMap, isSet } from '@synod/statechart/internal';
import { type ActorRecord, traitsByKey, type ValueTraits } from '@synod/statechart/internal/host';
import type { HistoryEntry } from '../../history/format.ts';
import { mapFields } from '../../history/redact.ts';
import type { StoredSnapshot } from '../../requests/requests.ts';
import type { OutboxMessage, RowContent, RunRecord } from '../../row/state.ts';
import { packBytes, unpackBytes } from '../../values/values.ts';
import { type Eraser, mapItems } from './eraser.ts';

// The parts of a row and of a record that hold the app's values. Each function returns its argument if nothing changes.

type Changes<T> = { readonly [Key in keyof T]?: (part: NonNullable<T[Key]>) => T[Key] };

/** Applies each change to its field, if that has a value. */
const changed = <T extends object>(source: T, changes: Changes<T>): T =>
  mapFields(source, (part, key) => {
    const change = changes[key as keyof T];
    return change && part != null ? change(part) : part;
  });

const each =
  <T extends object>(changes: Changes<T>) =>
  (items: readonly T[]) =>
    mapItems(items, (item) => changed(item, changes));

/** A changed object is no longer shared. Otherwise a restore would take the content of its other place. */
function remainingTraits(traits: ValueTraits, before: unknown, after: unknown): ValueTraits {
  if (Object.is(before, after)) return traits;
  if (typeof before !== 'object' || !before || typeof after !== 'object' || !after) return 0;
  const [old, erased] = [before, after].map((value) => (isMap(value) ? [...value].flat() : value));
  const parts = [...(traitsByKey(traits) ?? [])].flatMap(([key, inner]) =>
    isSet(after) ? [] : [key, remainingTraits(inner, old?.[key as never], erased?.[key as never])],
  );
  return [(typeof traits === 'number' ? traits : (traits[0] as number)) % 2, ...parts];
}

const withTraits = <T extends { readonly traits?: ValueTraits | undefined }>(before: T, after: T): T =>
  before === after || !before.traits ? after : { ...after, traits: remainingTraits(before.traits, before, after) };

export function erasedActor(actor: ActorRecord, { value }: Eraser): ActorRecord {
  const snapshot = (stored: ActorRecord['snapshot']): ActorRecord['snapshot'] =>
    changed(stored, {
      context: value,
      input: value,
      output: value,
      error: value,
      children: (all) => mapFields(all, (child: (typeof all)[string]) => changed(child, { snapshot })),
    });
  return withTraits(actor, changed(actor, { snapshot, timers: each({ event: value }) }));
}

export function erasedAnswer(snapshot: StoredSnapshot, { value, copies }: Eraser): StoredSnapshot {
  const promises = each<NonNullable<StoredSnapshot['promises']>[number]>({ error: copies, cause: copies });
  return withTraits(snapshot, changed(snapshot, { context: value, output: value, error: copies, promises }));
}

export const erasedEntry = (entry: HistoryEntry, { value, copies }: Eraser): HistoryEntry =>
  mapFields(entry, (part, key) => {
    if (['kind', 'outcome', 'target', 'erased'].includes(key)) return part;
    if (key === 'further') return each<{ event: unknown }>({ event: value })(part);
    // The caller of an erasure keeps its own fields.
    return key === 'input' || key === 'event' || (key === 'by' && !entry.erased) ? value(part) : copies(part);
  });

/** Erases an entity's row or one of its side rows, except for the kept answers. */
export function erasedContent(content: RowContent, eraser: Eraser): RowContent {
  const { value, copies } = eraser;
  const packed = (bytes: Uint8Array) => {
    const stored = unpackBytes(bytes);
    const erased = value(stored);
    return Object.is(erased, stored) ? bytes : packBytes(erased);
  };
  const message: Changes<OutboxMessage> = { event: packed, input: packed, by: packed };
  return changed(content, {
    actor: (actor) => erasedActor(actor, eraser),
    error: copies,
    errorCause: (cause) => changed(cause, { text: copies }),
    correction: (correction) => changed(correction, { event: packed, by: packed }),
    failures: each({ error: copies, cause: copies }),
    runs: each<RunRecord>({ result: packed }),
    outbox: each(message),
    dropped: each({ fields: value }),
    droppedFields: value,
    page: (page) => changed(page, { messages: each(message) }),
    kept: (kept) => changed(kept, { message: (own) => changed(own, message) }),
  });
}
