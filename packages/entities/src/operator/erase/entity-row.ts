import { randomKey } from '@synod/runtime';
import { withoutFingerprints } from '@synod/statechart/internal/host';
import type { EntityRow } from '../../contract/store.ts';
import { appendRecord } from '../../history/append.ts';
import type { HistoryEntry } from '../../history/format.ts';
import { answersAfter, packAnswers, unpackAnswers } from '../../row/answers.ts';
import { stampTimes } from '../../row/details.ts';
import { callFailureOf } from '../../row/marks.ts';
import { hasGap } from '../../row/recording.ts';
import { entityStatusOf, type RowContent } from '../../row/state.ts';
import { MAX_VALUE_BYTES, packBytes, packTransient } from '../../values/values.ts';
import type { RowEdit } from '../row-editor.ts';
import type { Eraser } from './eraser.ts';
import { erasedAnswer, erasedContent } from './parts.ts';

/** Replaces the data of a row, and keeps its columns. */
export const editWith = ({ status, states, wakeAt, details }: EntityRow, data: Uint8Array): RowEdit => ({
  status,
  states,
  wakeAt,
  ...(details && { details }),
  data,
});

/** A host remembers the result of a promise under the id of its run. With a new id, no host uses such a result. */
function withNewRuns({ runs, failures }: Pick<RowContent, 'runs' | 'failures'>) {
  if (!runs) return undefined;
  const ids = new Map(runs.map(({ id }) => [id, randomKey()]));
  const renamed = failures?.map((each) => (each.run ? { ...each, run: ids.get(each.run) ?? each.run } : each));
  return {
    runs: runs.map((run) => ({ ...run, id: ids.get(run.id) as string })),
    ...(renamed && { failures: renamed }),
  };
}

/**
 * Erases an entity's own row. The change counts as a step, so that watchers get it, and no undo restores the values.
 * The next record of the history gets a whole actor, so that the earlier ones may change. `note` becomes a record.
 */
export function erasedRow(row: EntityRow, before: RowContent, eraser: Eraser, now: number, note?: HistoryEntry) {
  const revision = before.revision + 1;
  const { answers, ...erased } = erasedContent(before, eraser);
  // The hash of an event would confirm a guess at its values.
  const receipts = erased.receipts.map(({ fingerprint: _, ...receipt }) => receipt);
  const draft = { ...erased, ...withNewRuns(erased), receipts, revision, erasedAt: revision };
  if (draft.importedKeys) draft.importedKeys = withoutFingerprints(draft.importedKeys);
  stampTimes(draft, before, now, false);
  const { actor, history: mark } = draft;
  const status = entityStatusOf(draft);
  let history: RowEdit['history'];
  if (mark && actor && status && !hasGap(before)) {
    const record = note && { entry: note, at: Math.floor(now), revision, status, actor, previous: null };
    const appended = record && appendRecord({ ...mark, digest: null }, record, mark);
    draft.history = { ...(appended?.mark ?? mark), revision, oldestAt: mark.oldestAt, digest: null };
    history = appended && { put: [appended.row] };
  } else if (mark) draft.history = { ...mark, digest: null };
  // A recent caller may repeat its request, and must then get a snapshot. These repeat places that are counted.
  const [kept] = eraser.counted(() =>
    answersAfter(unpackAnswers(answers, before), before, { mayRepeat: () => true }, now).map((each) => ({
      ...each,
      snapshot: erasedAnswer(each.snapshot, eraser),
    })),
  );
  const free = () => MAX_VALUE_BYTES - packTransient(draft).length;
  const data = packBytes(kept.length > 0 ? { ...draft, answers: packAnswers(kept, draft, free()) } : draft);
  const details = row.details && {
    ...row.details,
    error: eraser.copies(row.details.error),
    failure: callFailureOf(draft),
    fields: eraser.value(row.details.fields),
  };
  return { state: draft, edit: { ...editWith(row, data), ...(details && { details }), ...(history && { history }) } };
}
