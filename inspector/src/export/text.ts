import type { TraceRecord } from '@synod/protocol';
import { describeEvent, describeFault, describeState } from '@synod/protocol/internal/trace';
import type { ChartTransition } from '@synod/statechart/internal';
import { eventLabel } from '../model/chart/rows.ts';
import { shortEventName } from '../model/store/record-text.ts';

// Text formatting shared by all export formats.

const AFTER = /^xstate\.after\.([^.]+)\./;

/** A readable name for an event type, simplifying XState's `after`, `done` and `error` events. */
export const eventName = (type: string): string =>
  AFTER.exec(type)?.[1] ??
  shortEventName(type)
    .replace(/(?<=^xstate\.snapshot\.)\d+\.(.*\.)?/, '')
    .replace(/^xstate\.init$/, 'start');

/** Formats an event and its fields on one line. */
export const eventWithFields = (event: { readonly type: string }): string =>
  describeEvent({ ...event, type: eventName(event.type) });

/** Formats a transition's trigger and guard: `after electionTimeout [isAlone]`. `branch` follows the trigger. */
export function triggerText(transition: ChartTransition, branch = ''): string {
  const { kind, event, guard } = transition;
  const text = event === '*' ? 'any message' : `${kind === 'after' ? 'after ' : ''}${eventLabel(transition)}`;
  return [text, branch, guard === undefined ? '' : `[${guard}]`].filter(Boolean).join(' ');
}

/** Formats a record on one line. */
export function recordSentence(record: TraceRecord): string {
  switch (record.type) {
    case 'spawn':
      return `${record.actor} ${record.recovered ? 'recovers' : 'starts'} as ${describeState(record.state)}`;
    case 'receive':
      return `${record.actor} receives ${eventWithFields(record.event)}${record.from === undefined ? '' : ` from ${record.from}`}`;
    case 'transition':
      return `${record.actor} is ${describeState(record.state)}`;
    case 'send':
      return `${record.from} sends ${eventWithFields(record.message)} to ${record.to}`;
    case 'deliver':
      return `${eventName(record.message)} from ${record.from} reaches ${record.to}`;
    case 'drop':
      return `${lostMessageText(record)}${record.from === undefined ? '' : `, from ${record.from}`}${record.to === undefined ? '' : ` to ${record.to}`}`;
    case 'timer.set':
      return `${record.actor} sets ${eventName(record.id)} to ${record.delayMs} ms`;
    case 'timer.fired':
      return `${eventName(record.id)} of ${record.actor} fires`;
    case 'timer.cancelled':
      return `${record.actor} cancels ${eventName(record.id)}`;
    case 'durable':
      return `${record.actor} saves ${record.fields.map(({ field }) => field).join(', ')} to disk`;
    case 'emit':
      return `${record.actor} emits ${eventWithFields(record.event)}`;
    case 'crash':
      return `${record.actor ?? record.node} crashes${record.reason ? `: ${record.reason}` : ''}`;
    case 'restart':
      return `${record.actor} restarts`;
    case 'stop':
      return `${record.actor} stops`;
    case 'fault':
      return describeFault(record);
    case 'note':
      return `${record.actor === undefined ? '' : `${record.actor}: `}${record.text}`;
  }
}

/** Describes a lost message and the reason. */
export const lostMessageText = ({ message, reason }: Extract<TraceRecord, { type: 'drop' }>): string =>
  `${eventName(message ?? 'something')} is lost (${reason})`;

/** The actor that a record belongs to; undefined for records about a whole node. */
export function actorOfRecord(record: TraceRecord): string | undefined {
  switch (record.type) {
    case 'send':
      return record.from;
    case 'deliver':
      return record.to;
    case 'drop':
      return record.to ?? record.from;
    case 'fault':
      return undefined;
    default:
      return record.actor;
  }
}
