import type { TraceRecord } from '@synod/protocol';

/** A record's column values: its actor, the other party and its label. */
export interface ColumnValues {
  readonly actor: string | undefined;
  readonly other: string | undefined;
  readonly label: string | undefined;
  /** The id of the record's message. */
  readonly message: string | undefined;
}

export function columnValuesOf(record: TraceRecord): ColumnValues {
  switch (record.type) {
    case 'send':
      return { actor: record.from, other: record.to, label: record.message.type, message: record.id };
    case 'deliver':
      return { actor: record.to, other: record.from, label: record.message, message: record.id };
    case 'drop':
      return { actor: record.to ?? record.from, other: record.from, label: record.message, message: record.id };
    case 'receive':
      return { actor: record.actor, other: record.from, label: record.event.type, message: record.id };
    case 'transition':
      return { actor: record.actor, other: undefined, label: record.event, message: undefined };
    case 'emit':
      return { actor: record.actor, other: undefined, label: record.event.type, message: undefined };
    case 'timer.set':
    case 'timer.fired':
    case 'timer.cancelled':
      return { actor: record.actor, other: undefined, label: record.id, message: undefined };
    case 'fault':
      return { actor: undefined, other: undefined, label: record.fault.kind, message: undefined };
    case 'note':
      return { actor: record.actor, other: undefined, label: record.code, message: undefined };
    default:
      return { actor: record.actor, other: undefined, label: undefined, message: undefined };
  }
}
