import { hide } from '../secrets/hide-secrets.ts';
import { secretsOfEvent } from '../secrets/secret-marks.ts';
import type { TraceEvent } from './trace.ts';

/** The fields of records that hold data of a machine. */
const DATA: Readonly<Partial<Record<TraceEvent['type'], readonly string[]>>> = {
  spawn: ['context', 'input'],
  transition: ['changed'],
  receive: ['event'],
  emit: ['event'],
  send: ['message'],
};

/**
 * Returns a record with its secrets replaced, and their names in `hidden`. Every host applies this before it publishes
 * a record. `secretsOf` returns the secret fields of a local actor; for an empty list, messages in the actor's data are
 * still searched.
 */
export function redactRecord(
  record: TraceEvent,
  secretsOf: (actor: string) => readonly string[] | undefined,
): TraceEvent {
  const fields = DATA[record.type];
  if (!fields) return record;
  const data = record as unknown as Readonly<Record<string, unknown>>;
  const [own, others] =
    record.type === 'send' ? [secretsOf(record.from), secretsOf(record.to)] : [secretsOf(data.actor as string)];
  const typed = secretsOfEvent(record.type === 'send' ? record.message : data.event);
  if (!own && !others && typed.length === 0) return record;
  const names = [...(own ?? []), ...(others ?? []), ...typed];
  const hidden = new Set<string>();
  const shown = fields
    .filter((field) => field in data)
    .map((field) => [field, hide(data[field], names, (name) => hidden.add(name), new Set())]);
  return hidden.size === 0 ? record : { ...record, ...Object.fromEntries(shown), hidden: [...hidden].sort() };
}
