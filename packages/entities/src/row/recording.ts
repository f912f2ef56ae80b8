import { isExemption } from '@synod/protocol/internal/secrets';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityStatus, HistoryRow } from '../contract/store.ts';
import { appendRecord, hasRecords } from '../history/append.ts';
import type { HistoryEntry, HistoryMark, HistoryRules } from '../history/format.ts';
import { type EntityDraft, type EntityState, entityStatusOf } from './state.ts';

/** The reason for a new state of an entity. */
export interface RecordedChange {
  readonly entry: HistoryEntry;
  /** The result of a migration that is stored only with this change. */
  readonly migrated?: ActorRecord | undefined;
  /** The sequence number of an undone step. Its record is replaced if it is still the last one. */
  readonly replaces?: number | undefined;
}

/** A record, and the extent of the history with it. */
export interface MarkedRecord {
  readonly mark: HistoryMark;
  readonly row: HistoryRow;
}

/** Whether an entity has taken steps since its last record. */
export const hasGap = ({ actor, history, revision }: EntityState): boolean =>
  actor !== null && (!hasRecords(history) || history?.revision !== revision);

/**
 * The change that stores new secret names or ends an exemption, if one is needed.
 * No patch may follow a record with other names.
 */
export function newSecretNames(
  { history }: EntityState,
  redact: readonly string[],
): { history: HistoryMark } | undefined {
  if (!history) return undefined;
  const endsExemption = history.redact.some((name) => isExemption(name) && !redact.includes(name));
  if (!endsExemption && redact.every((name) => history.redact.includes(name))) return undefined;
  return { history: { ...history, redact, digest: null } };
}

/** Returns the records that lead from `before` to `draft`, and sets the draft's `history`. */
export function recordChange(
  draft: EntityDraft,
  before: EntityState,
  { entry, migrated, replaces }: RecordedChange,
  rules: HistoryRules,
  now: number,
): MarkedRecord[] {
  const records: MarkedRecord[] = [];
  let previous = before.actor;
  const add = (cause: HistoryEntry, state: EntityState) => {
    const actor = state.actor as ActorRecord;
    const status = entityStatusOf(state) as EntityStatus;
    const record = { entry: cause, at: Math.floor(now), revision: state.revision, status, actor, previous };
    const appended = appendRecord(draft.history, record, rules);
    records.push(appended);
    draft.history = appended.mark;
    previous = actor;
  };
  const mark = draft.history;
  if (hasGap(before)) add({ kind: 'start' }, before);
  else if (mark && replaces === mark.next - 1 && replaces > mark.first)
    draft.history = { ...mark, next: replaces, digest: null };
  if (migrated) add({ kind: 'migrated' }, { ...before, actor: migrated });
  if (entry.kind !== 'start' || !before.actor) add(entry, draft);
  return records;
}
