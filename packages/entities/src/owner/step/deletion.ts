import { withDropped } from '../../row/dropped.ts';
import type { EntityState } from '../../row/state.ts';
import type { RowView } from '../context.ts';
import { receiptExpiry } from './receipts.ts';

/** The change that deletes an entity. */
export const deletionOf = ({ state, host }: RowView, now: number): Partial<EntityState> => ({
  actor: null,
  isBusy: false,
  error: null,
  errorCause: undefined,
  attempts: undefined,
  failures: undefined,
  runs: undefined,
  ...withDropped(state, []),
  expiresAt: receiptExpiry(host.context, now),
  deletedAt: state.revision + 1,
});
