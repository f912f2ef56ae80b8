import type { StepUndo } from '../context.ts';
import { withoutReceipt } from '../step/receipts.ts';
import type { CachedRow } from './row.ts';

/** Takes back the last step of a row, because one of its actions threw. The host keeps `undo` until that is stored. */
export async function undoStep(row: CachedRow, undo: StepUndo): Promise<void> {
  const { before, request, undelivered } = undo;
  const { undos } = row.host;
  undos.set(row.id, undo);
  row.removeMessages(row.outbox?.messages.filter(({ revision }) => revision === before.revision + 1) ?? []);
  if (undelivered) row.addMessages([undelivered]);
  // Clients that read the store may have seen the step, and notice a change only by its revision.
  const revision = row.state.revision + 1;
  const receipts = request && withoutReceipt(row.state, request);
  const { actor, isBusy, updatedAt, enteredAt, failures } = before;
  await row.update({ actor, isBusy, updatedAt, enteredAt, failures, revision, ...receipts }, undo.reason);
  if (undos.get(row.id) === undo) undos.delete(row.id);
}

/** Repeats an undo whose write has failed, on a row that was just loaded and fenced. */
export async function repeatUndo(row: CachedRow): Promise<void> {
  const { host, id, location, state } = row;
  const undo = host.undos.get(id);
  if (!undo) return;
  host.undos.delete(id);
  // An owner in between may have acknowledged the step. On a full disk, the undo would block reads.
  const isNextOwner = location.token === undo.token || location.token === undo.token + 1;
  if (isNextOwner && state.revision === undo.before.revision + 1 && !row.damage && !host.isFullFor(id))
    await undoStep(row, { ...undo, token: location.token });
}
