import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import { type JournalCause, type JournalFailure, type JournalStep, wallTime } from '@synod/runtime/internal/hosting';
import { StorageEncoder } from '@synod/statechart/internal/host';
import type { AnyEventObject } from 'xstate';
import type { HistoryEntry } from '../../history/format.ts';
import type { EntityOperation, NumberedRequest } from '../../requests.ts';
import { type EntityState, type FailedRequest, MAX_REQUEST_AGE_MS } from '../../row/state.ts';
import { unpackBytes } from '../../values.ts';
import type { CachedRow } from '../commit/row.ts';

// Describes the causes of steps and failures for the history.

const KINDS = { dispatched: 'internal', timer: 'timer', result: 'result', other: 'internal' } as const;

/** The size to which an error within an event is cut. */
const ERROR_BYTES = 16_000;

const MAX_FAILED_REQUESTS = 16;

export const errorTextOf = (cause: unknown): string => describeError(cause).slice(0, 1_000).toWellFormed();

/** The event is read from the request, because the machine may have changed its own copy. */
export function requestEntry(kind: HistoryEntry['kind'], operation: EntityOperation | undefined): HistoryEntry {
  const entry: HistoryEntry = { kind };
  if (!operation) return entry;
  const { by, key, sender, input, event } = operation;
  const fields: Record<string, unknown> = entry;
  if (by) fields.by = unpackBytes(by);
  if (sender) fields.sender = { name: sender[0], id: sender[1] };
  else if (key) fields.key = key.slice(1);
  if (kind === 'created') fields.input = input && unpackBytes(input);
  else if (event) fields.event = unpackBytes(event);
  return entry;
}

/** The result of a promise need not be storable. Such fields are left out. */
function causeEntry({ kind, event: live, target, outcome }: JournalCause): HistoryEntry {
  const encoder = new StorageEncoder('', () => undefined, { errorBytes: ERROR_BYTES });
  const event: AnyEventObject = { type: String(live.type) };
  let isCut: true | undefined;
  for (const [key, { value, enumerable }] of Object.entries(Object.getOwnPropertyDescriptors(live))) {
    if (!enumerable || key === 'type') continue;
    const field = encoder.ifStorable({ [key]: value });
    if (field) Object.assign(event, field);
    else isCut = true;
  }
  return { kind: KINDS[kind], event, outcome, target: target.length > 0 ? target : undefined, isCut };
}

export function stepEntry({ causes }: JournalStep, operation: EntityOperation | undefined): HistoryEntry {
  const [cause, ...others] = causes;
  if (!cause) return { kind: 'internal' };
  const entry =
    cause.kind === 'dispatched' && operation
      ? Object.assign(requestEntry(operation.sender ? 'message' : 'event', operation), { outcome: cause.outcome })
      : causeEntry(cause);
  if (others.length === 0) return entry;
  const entries = others.map(causeEntry);
  const further = entries.map(({ event, target = [] }) => ({ event: event as AnyEventObject, target }));
  return { ...entry, further, isCut: entry.isCut ?? entries.find(({ isCut }) => isCut)?.isCut };
}

function failureEntry(
  error: unknown,
  cause: JournalCause | undefined,
  operation: EntityOperation | undefined,
): HistoryEntry {
  const own = cause && (cause.kind !== 'dispatched' || !operation) && causeEntry(cause);
  return {
    ...requestEntry('failed', operation),
    ...own,
    kind: 'failed',
    outcome: undefined,
    error: errorTextOf(error),
  };
}

/** A request that fails leaves no receipt, so it fails again if its answer is lost. Returns undefined for such a repetition. */
function withFailedRequest(
  { failedRequests = [] }: EntityState,
  request: NumberedRequest,
  now: number,
): readonly FailedRequest[] | undefined {
  const { sender, key = '' } = request.operation;
  const [caller, sequence] = sender ? [key, 0] : [request.caller, request.sequence];
  if (failedRequests.some((each) => each[0] === caller && each[1] >= sequence)) return undefined;
  const others = failedRequests.filter((each) => each[0] !== caller && each[2] > now - MAX_REQUEST_AGE_MS);
  return [...others.slice(1 - MAX_FAILED_REQUESTS), [caller, sequence, now]];
}

const UNDONE = 'An action has thrown, and the step was undone.';

export const undoneEntry = (entry: HistoryEntry): HistoryEntry => ({
  ...entry,
  kind: 'failed',
  outcome: undefined,
  error: UNDONE,
});

/** Records a failed step. If that was stored and has just been undone, the record of the undo gets the error. */
export function recordFailure(
  row: CachedRow,
  { error, cause }: JournalFailure,
  request: NumberedRequest | undefined,
): void {
  // A step that has to wait for space is tried again.
  if (!row.isRecording || row.isClosed || !row.state.actor || isSynodError(error, 'ENTITY_BUSY')) return;
  const failedRequests = request && withFailedRequest(row.state, request, wallTime(row.host.context.clock));
  const change = failedRequests ? { failedRequests } : {};
  const undo = row.host.undos.get(row.id);
  if (undo?.reason?.entry.error === UNDONE && row.state.revision === undo.before.revision + 2) {
    const entry = { ...undo.reason.entry, error: errorTextOf(error) };
    undo.reason = { ...undo.reason, entry };
    void row.update(change, { entry, replaces: (row.state.history?.next ?? 0) - 1 });
  } else if (failedRequests || !request)
    void row.update(change, { entry: failureEntry(error, cause, request?.operation) });
}
