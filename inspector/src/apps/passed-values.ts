import { SECRET_PLACEHOLDER, type TraceEvent } from '@synod/protocol/internal';
import type { AnyActor } from 'xstate';
import type { RecordingOptions } from './options.ts';
import { copyTestOf } from './quoted-secrets.ts';
import { encodeRooted, latestDraws, type Rooted } from './step-draws.ts';

/** Returns the placeholder if `value` copies a hidden value of the actor or of one above it. */
function unlessCopied(value: unknown, actor: AnyActor, options: RecordingOptions): unknown {
  const sources: Rooted[] = [];
  for (let each: AnyActor | undefined = actor; each; each = each.options.parent as AnyActor | undefined) {
    sources.push(['context', each.getSnapshot().context], ...(latestDraws(each)?.sources ?? []));
    if (!each.options.parent) sources.push(['context', { input: each.options.input }]);
  }
  const encoded = sources.map((each) => encodeRooted(each, options));
  return copyTestOf(
    sources.map(([, source]) => source),
    encoded,
  )(value)
    ? SECRET_PLACEHOLDER
    : value;
}

/** Adds a child's input to the record of its start, and a machine's output to the record of its end. */
export function withPassedValue(record: TraceEvent, actor: AnyActor, options: RecordingOptions): TraceEvent {
  // A filter may omit the events from which these values come.
  if (options.filter || (record.type !== 'spawn' && record.type !== 'stop')) return record;
  if (record.type === 'stop') {
    const { output, machine } = actor.getSnapshot();
    return machine && output !== undefined ? { ...record, output: unlessCopied(output, actor, options) } : record;
  }
  const { input, parent } = actor.options;
  const hasInput = parent && !record.resumed && input !== undefined && input !== null;
  return hasInput ? { ...record, startedWith: unlessCopied(input, actor, options) } : record;
}
