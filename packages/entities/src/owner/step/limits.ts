import type { ActorRecord } from '@synod/statechart/internal/host';
import { MAX_ROW_BYTES } from '../../contract/store.ts';
import type { EntityOperation } from '../../requests/requests.ts';
import { weightOfMessage } from '../../row/outbox.ts';
import type { EntityState, OutboxMessage } from '../../row/state.ts';
import { entityBusyError, entityTooLargeError } from '../../shared/errors.ts';
import { MAX_VALUE_BYTES, packTransient } from '../../values/values.ts';
import type { RowView } from '../context.ts';

/** A step may fill a row up to this size. The rest is for an error, for receipts, and for the step's own pages. */
const MAX_STEP_BYTES = MAX_ROW_BYTES - 32_768;

/** With this many unsent messages, an entity refuses events from apps. */
const MAX_UNSENT = 1_000;

/** With unsent messages of this weight, an entity also lets the messages of other entities wait. */
const CONGESTED_WEIGHT = 4 * 1_048_576;

/** The most that an entity's unsent messages may weigh. */
const MAX_OUTBOX_WEIGHT = 64 * 1_048_576;

/** A sender whose own backlog is at least as large always gets through, so senders in a cycle cannot deadlock. */
export function checkRoom(row: RowView, { sender, backlog = Infinity }: EntityOperation): void {
  if (!row.outbox) return;
  const { weight, size } = row.outbox;
  const isCongested = weight >= CONGESTED_WEIGHT;
  if (sender ? isCongested && backlog < weight : isCongested || size >= MAX_UNSENT)
    throw entityBusyError(`${MAX_UNSENT} or 4 MiB of unsent messages of ${row.label}`);
}

const hasFinishedChildren = ({ children = {} }: ActorRecord['snapshot']): boolean =>
  Object.values(children).some(({ snapshot }) => snapshot.status !== 'active' || hasFinishedChildren(snapshot));

const adviceFor = ({ actor }: EntityState): string | undefined =>
  actor && hasFinishedChildren(actor.snapshot)
    ? "keep large data elsewhere, and remove its finished children with stopChild or the option finishedChildren: 'drop'"
    : undefined;

/** A step that would fit if the earlier messages were gone gets `ENTITY_BUSY`, so that it is tried again. */
export function checkSize(row: RowView, state: EntityState, bytes: number, messages: readonly OutboxMessage[]): void {
  if (bytes <= MAX_VALUE_BYTES && messages.length === 0 && !row.outbox?.size) return;
  const own = bytes > MAX_VALUE_BYTES ? packTransient(state.actor).length : 0;
  if (own > MAX_VALUE_BYTES)
    throw entityTooLargeError(`The entity ${row.label}`, own, MAX_VALUE_BYTES, adviceFor(state));
  const added = messages.reduce((sum, each) => sum + weightOfMessage(each), 0);
  if (added > MAX_OUTBOX_WEIGHT)
    throw entityTooLargeError(`The output of one step of ${row.label}`, added, MAX_OUTBOX_WEIGHT);
  const { weight = 0, referenceBytes = 0 } = row.outbox ?? {};
  if (weight + added > MAX_OUTBOX_WEIGHT || bytes + referenceBytes > MAX_STEP_BYTES)
    throw entityBusyError(`the space for unsent messages of ${row.label}`);
}
