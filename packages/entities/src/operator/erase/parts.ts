import { isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import { type ActorRecord, traitsByKey, type ValueTraits } from '@synod/statechart/internal/host';
import type { InboxRow } from '../../contract/store.ts';
import type { HistoryEntry } from '../../history/format.ts';
import { mapFields } from '../../history/redact.ts';
import type { StoredSnapshot } from '../../requests/requests.ts';
import type { OutboxMessage, RowContent, RunRecord } from '../../row/state.ts';
import type { PromiseFailures } from '../../row/unfinished.ts';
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

export function erasedActor(actor: ActorRecord, eraser: Eraser): ActorRecord {
  const { data } = eraser;
  eraser.meet(actor);
  const snapshot = (stored: ActorRecord['snapshot']): ActorRecord['snapshot'] =>
    changed(stored, {
      context: data('context'),
      input: data('input'),
      output: data('output'),
      error: data('error'),
      children: (all) => mapFields(all, (child: (typeof all)[string]) => changed(child, { snapshot })),
    });
  return withTraits(actor, changed(actor, { snapshot, timers: each({ event: data('event') }) }));
}

export function erasedAnswer(snapshot: StoredSnapshot, { data, copies, cutError }: Eraser): StoredSnapshot {
  const promises = each<NonNullable<StoredSnapshot['promises']>[number]>({ error: cutError, cause: cutError });
  return withTraits(
    snapshot,
    changed(snapshot, { context: data('context'), output: data('output'), error: copies, promises }),
  );
}

/** A recorded error needs no decision, because no machine reads it again. */
const erasedEvent = (event: unknown, { data, value }: Eraser) =>
  String(Object(event).type).startsWith('xstate.error.') ? value(event, 'event') : data('event')(event);

export const erasedEntry = (entry: HistoryEntry, eraser: Eraser): HistoryEntry =>
  mapFields(entry, (part, key) => {
    const { data, copies, cutError } = eraser;
    if (['kind', 'outcome', 'target', 'erased'].includes(key)) return part;
    if (key === 'event') return erasedEvent(part, eraser);
    if (key === 'further') return each<{ event: unknown }>({ event: (event) => erasedEvent(event, eraser) })(part);
    if (key === 'calls' && part)
      return copies(each<{ error?: string; cause?: string }>({ error: cutError, cause: cutError })(part));
    // The caller of an erasure keeps its own fields.
    const isData = key === 'input' || (key === 'by' && !entry.erased && typeof part !== 'string');
    return isData ? data(key)(part) : copies(part, entry.erased ? '' : key);
  });

const packedBy =
  ({ data }: Eraser) =>
  (name: string) =>
  (bytes: Uint8Array) => {
    const stored = unpackBytes(bytes);
    const erased = data(name)(stored);
    return Object.is(erased, stored) ? bytes : packBytes(erased);
  };

const messageValues = <T>(change: (name: string) => T) => ({
  event: change('event'),
  input: change('input'),
  by: change('by'),
});

/** The values of a message are JSON, or those of `sqlSender` in `data`. A sender can make them unreadable. */
export function erasedInboxRow(row: InboxRow, eraser: Eraser): InboxRow {
  const erasedJson = (text: string) => {
    const values = JSON.parse(text);
    const erased = changed(values, messageValues(eraser.data));
    return erased === values ? text : JSON.stringify(erased);
  };
  const erasedData = (bytes: Uint8Array) => {
    const values = unpackBytes(bytes) as Pick<OutboxMessage, 'event' | 'input' | 'by'>;
    const erased = changed(values, messageValues(packedBy(eraser)));
    return erased === values ? bytes : packBytes(erased);
  };
  return changed(row, {
    message: (text) => unlessThrown(() => erasedJson(text)) ?? text,
    data: (bytes) => unlessThrown(() => erasedData(bytes)) ?? bytes,
  });
}

/** Erases the messages that pass `concerns`, and nothing else in their row. */
export function erasedMessages(content: RowContent, eraser: Eraser, concerns: (message: OutboxMessage) => boolean) {
  const erased = (message: OutboxMessage, from = message.from) => {
    if (!concerns({ ...message, ...(from && { from }) })) return message;
    const result = changed(message, messageValues(packedBy(eraser)));
    eraser.inspect(packBytes([from, result]));
    return result;
  };
  const all = (messages: readonly OutboxMessage[]) => mapItems(messages, (message) => erased(message));
  return changed(content, {
    outbox: all,
    page: (page) => changed(page, { messages: all }),
    kept: (kept) => changed(kept, { message: (message) => erased(message, kept.from) }),
  });
}

/** Erases an entity's row or one of its side rows, except for the kept answers. */
export function erasedContent(content: RowContent, eraser: Eraser): RowContent {
  const { data, copies, cutError } = eraser;
  const packed = packedBy(eraser);
  const message: Changes<OutboxMessage> = messageValues(packed);
  return changed(content, {
    actor: (actor) => erasedActor(actor, eraser),
    error: copies,
    errorCause: copies,
    refusedCorrection: copies,
    correction: (correction) => changed(correction, { event: packed('event'), by: packed('by') }),
    failures: each<PromiseFailures[number]>({ error: cutError, cause: cutError }),
    runs: each<RunRecord>({ result: packed('result') }),
    outbox: each(message),
    dropped: each({ fields: data('context') }),
    droppedFields: data('context'),
    page: (page) => changed(page, { messages: each(message) }),
  });
}
