import type { ActorStep, JournalCause } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { StorageEncoder } from '@synod/statechart/internal/host';
import type { AnyEventObject } from 'xstate';
import type { HistoryEntry } from '../../history/format.ts';
import type { EntityOperation } from '../../requests/requests.ts';
import { isFromApp } from '../../row/app-messages.ts';
import { describeCauses } from '../../shared/error-texts.ts';
import { unpackBytes } from '../../values/values.ts';

// Describes the causes of steps and failures for the history.

const KINDS = { dispatched: 'internal', timer: 'timer', result: 'result', other: 'internal' } as const;

/** The size to which an error within an event is cut. */
const ERROR_BYTES = 16_000;

export const errorTextOf = (cause: unknown): string => describeError(cause).slice(0, 1_000).toWellFormed();

export const causeTextOf = (error: unknown): string | undefined =>
  describeCauses(error)?.slice(0, 1_000).toWellFormed();

/** The event is read from the request, because the machine may have changed its own copy. */
export function requestEntry(kind: HistoryEntry['kind'], operation: EntityOperation | undefined): HistoryEntry {
  const entry: HistoryEntry = { kind };
  if (!operation) return entry;
  const { by, key, alias, sender, input, event } = operation;
  const fields: Record<string, unknown> = entry;
  if (by) fields.by = unpackBytes(by);
  const ownKey = sender ? alias : key;
  if (sender && !isFromApp(operation)) fields.sender = { name: sender[0], id: sender[1] };
  else if (ownKey) fields.key = ownKey.slice(1);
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

const kindOf = (operation: EntityOperation) => (operation.sender && !isFromApp(operation) ? 'message' : 'event');

export function stepEntry({ causes }: ActorStep, operation: EntityOperation | undefined): HistoryEntry {
  const [cause, ...others] = causes;
  if (!cause) return { kind: 'internal' };
  const entry =
    cause.kind === 'dispatched' && operation
      ? Object.assign(requestEntry(kindOf(operation), operation), { outcome: cause.outcome })
      : causeEntry(cause);
  if (others.length === 0) return entry;
  const entries = others.map(causeEntry);
  const further = entries.map(({ event, target = [] }) => ({ event: event as AnyEventObject, target }));
  return { ...entry, further, isCut: entry.isCut ?? entries.find(({ isCut }) => isCut)?.isCut };
}

export function asFailure(entry: HistoryEntry, error: unknown): HistoryEntry {
  return {
    ...entry,
    kind: 'failed',
    outcome: undefined,
    calls: undefined,
    error: errorTextOf(error),
    cause: causeTextOf(error),
  };
}

export function failureEntry(
  error: unknown,
  cause: JournalCause | undefined,
  operation: EntityOperation | undefined,
): HistoryEntry {
  const own = cause && (cause.kind !== 'dispatched' || !operation) && causeEntry(cause);
  return asFailure({ ...requestEntry('failed', operation), ...own }, error);
}
