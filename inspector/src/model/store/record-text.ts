import type { TraceRecord } from '@synod/protocol';
import { describeFault } from '@synod/protocol/internal/trace';
import { formatStateValue } from '../chart/active.ts';
import { delayLabel, formatDelay } from '../time-text.ts';

/** Formatters for addresses and states. */
export interface RecordFormatters {
  readonly named: (address: string) => string;
  readonly stated: (state: unknown) => string;
}

const inFull: RecordFormatters = { named: (address) => address, stated: formatStateValue };

/** Describes a record in one line. */
export function recordText(record: TraceRecord, { named, stated }: RecordFormatters = inFull): string {
  switch (record.type) {
    case 'spawn': {
      const verb = record.recovered ? 'recovers' : 'starts';
      const state = stated(record.state);
      return `${named(record.actor)} ${verb}${state && ` as ${state}`}`;
    }
    case 'receive':
      return `${named(record.actor)} receives ${shortEventName(record.event.type)}${record.from ? ` from ${named(record.from)}` : ''}`;
    case 'transition':
      return `${named(record.actor)}  ${shortEventName(record.event)} → ${stated(record.state)}`;
    case 'send':
      return `${shortEventName(record.message.type)}  ${named(record.from)} → ${named(record.to)}`;
    case 'deliver':
      return `${shortEventName(record.message)}  ${named(record.from)} → ${named(record.to)}`;
    case 'drop':
      return [
        record.reason,
        record.message && shortEventName(record.message),
        record.from && `${named(record.from)} → ${named(record.to ?? '')}`,
        record.detail,
      ]
        .filter(Boolean)
        .join('  ');
    case 'timer.set':
      return `${shortEventName(record.id)} in ${formatDelay(Math.round(record.delayMs))}  ${named(record.actor)}`;
    case 'timer.fired':
    case 'timer.cancelled':
      return `${shortEventName(record.id)}  ${named(record.actor)}`;
    case 'durable':
      return `${record.fields.map(({ field, count }) => (count === undefined ? field : `${field} +${count}`)).join(', ')}  ${named(record.actor)}`;
    case 'emit':
      return `${record.event.type}${facts(record.event)}  ${named(record.actor)}`;
    case 'crash':
      return `${record.actor === undefined ? record.node : named(record.actor)}: ${record.reason}`;
    case 'restart':
      return `${named(record.actor)}, attempt ${record.attempt}`;
    case 'stop':
      return named(record.actor);
    case 'fault':
      return describeFault(record);
    case 'note':
      return `${record.code ? `${record.code}  ` : ''}${record.text}`;
  }
}

/** Whether a step's transitions were inferred by replay instead of reported. */
export const isInferred = (record: TraceRecord): boolean => record.type === 'transition' && record.inferred === true;

/** Maximum length of an event's payload text. */
const MAX_FACTS = 120;

/** A short text for an event's payload: `member n7 dead, before suspect`. */
function facts({ type: _, ...rest }: { readonly type: string }): string {
  const text = Object.entries(rest)
    .map(([key, value]) => `${key} ${plain(value)}`)
    .join(', ');
  return text === '' ? '' : `  ${text.slice(0, MAX_FACTS)}`;
}

const plain = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? Object.values(value)
        .filter((inner) => typeof inner !== 'object')
        .join(' ')
    : String(value);

/** Replaces XState's timer event types in a text with the delay names. */
export const shortenTimerNames = (text: string): string =>
  text.replaceAll(/xstate\.after\.([^.\s]+)\.[\w.-]+/g, (_, key) => delayLabel(key));

/** Matches XState's done and error events. */
const END = /^xstate\.(done|error)\.(?:actor|state)\.(?:.*\.)?([^.]+)$/;

/**
 * Simplifies event types: `xstate.after.electionTimeout.raft.follower` becomes `electionTimeout`, and
 * `xstate.error.actor.charge` becomes `charge failed`. A delay without a name becomes `10 min`.
 */
export function shortEventName(event: string): string {
  const [, how, what] = END.exec(event) ?? [];
  if (what !== undefined) return `${what} ${how === 'done' ? 'done' : 'failed'}`;
  return event.replace(/^xstate\.after\.([^.]+)\..*$/, (_, key) => delayLabel(key));
}

/** Formats a value as JSON, or returns a placeholder if it is nested too deeply. */
export function jsonText(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, undefined, indent) ?? '';
  } catch {
    return '(nested too deeply to be shown)';
  }
}
