import { hash } from 'node:crypto';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryRow } from '../contract/store.ts';
import { createPatch } from '../values/patch.ts';
import { packTransient } from '../values/values.ts';
import { encodeRecord, type HistoryMark, type HistoryRules, type RecordContent } from './format.ts';
import { Redactor } from './redact.ts';

/** An actor of up to this many bytes is stored whole in each record. */
const SMALL_BYTES = 512;

/** A whole actor follows after this many patches, or once they have this many times its size. */
const MAX_PATCHES = 255;
const MAX_PATCH_RATIO = 4;

/** The redacted actors with the `digest` of a mark, while their entity is in memory. */
const lastActors = new WeakMap<HistoryMark, ActorRecord>();

/** The secret texts of the actor at a mark. They save a second search of that actor, and are never stored. */
const lastSecrets = new WeakMap<HistoryMark, readonly string[]>();

const digestOf = (packed: Uint8Array): string => hash('sha1', packed, 'base64url');

export interface NewRecord extends Pick<RecordContent, 'entry' | 'at' | 'revision' | 'status'> {
  readonly actor: ActorRecord;
  /** The actor of the previous record, before its redaction. */
  readonly previous: ActorRecord | null;
}

export const hasRecords = (mark: HistoryMark | undefined): boolean => mark !== undefined && mark.first < mark.next;

/** Returns the last record's actor without a read. That fails if the rules of redaction have changed its form. */
function lastActorOf(mark: HistoryMark, previous: ActorRecord | null): ActorRecord | undefined {
  if (lastActors.has(mark) || !previous || !mark.digest) return lastActors.get(mark);
  const actor = new Redactor(mark.redact).actor(previous);
  return digestOf(packTransient(actor)) === mark.digest ? actor : undefined;
}

function secretsOf(actor: ActorRecord | null, names: readonly string[]): readonly string[] {
  const redactor = new Redactor(names);
  if (actor) redactor.actor(actor);
  return redactor.copies.texts;
}

/** Returns a redacted record, and the mark that must be stored in the same write. */
export function appendRecord(
  before: HistoryMark | undefined,
  record: NewRecord,
  { historyMs, redact }: HistoryRules,
): { readonly mark: HistoryMark; readonly row: HistoryRow } {
  const { at, revision, status } = record;
  const redactor = new Redactor(redact, (before && lastSecrets.get(before)) ?? secretsOf(record.previous, redact));
  const actor = redactor.actor(record.actor);
  const secrets = redactor.copies.texts;
  const entry = redactor.entry(record.entry);
  const whole = packTransient(actor);
  const isLarge = whole.length > SMALL_BYTES;
  const sequence = before?.next ?? 1;
  const kept = hasRecords(before) ? before : undefined;
  const mayPatch =
    isLarge && kept && sequence - kept.base <= MAX_PATCHES && kept.patchBytes < MAX_PATCH_RATIO * whole.length;
  const last = mayPatch && lastActorOf(kept, record.previous);
  const patch = last && packTransient(createPatch(last, actor));
  const isPatch = kept && patch && patch.length < whole.length / 2;
  const since = kept?.since ?? at;
  const base = isPatch ? kept.base : sequence;
  const body = isPatch ? patch : whole;
  const row = encodeRecord({ sequence, at, since, revision, status, entry, base, body }, actor);
  const mark: HistoryMark = {
    historyMs,
    redact,
    first: kept?.first ?? sequence,
    next: sequence + 1,
    since,
    revision,
    oldestAt: kept?.oldestAt ?? at,
    base,
    patchBytes: isPatch ? kept.patchBytes + row.data.length : 0,
    digest: isLarge ? digestOf(whole) : null,
  };
  if (before?.hasRemains) Object.assign(mark, { hasRemains: true });
  if (isLarge) lastActors.set(mark, actor);
  lastSecrets.set(mark, secrets);
  return { mark, row };
}
