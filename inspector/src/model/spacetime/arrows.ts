import { NO_RECORD } from '../store/block.ts';
import { RECORD_KIND_CODES } from '../system/read.ts';
import type { EventIndex } from './event-index.ts';
import type { AxisScale } from './scale.ts';

/** A message's arrow, from its send to one delivery or loss. */
export interface MessageArrow {
  /** The index of the send record; -1 if unknown. */
  readonly send: number;
  /** The index of the delivery or loss; -1 while the message is in flight. */
  readonly end: number;
  readonly isLost: boolean;
  /** Whether the message had already been delivered. */
  readonly isDuplicate: boolean;
}

export interface SampledArrows {
  readonly all: readonly MessageArrow[];
  /** The sampling factor: one in this many arrows is included. */
  readonly sampled: number;
}

/** The arrow of a send, delivery or loss record. */
export function messageArrowOf({ trace }: EventIndex, index: number): MessageArrow | undefined {
  const kind = trace.number('kind', index);
  const link = known(trace.number('link', index), trace.first);
  if (kind === RECORD_KIND_CODES.send) return { send: index, end: link, isLost: isDrop(link), isDuplicate: false };
  if (kind !== RECORD_KIND_CODES.deliver && kind !== RECORD_KIND_CODES.drop) return undefined;
  const isDuplicate =
    kind === RECORD_KIND_CODES.deliver && link !== NO_RECORD && isOther(known(trace.number('link', link), trace.first));
  return { send: link, end: index, isLost: kind === RECORD_KIND_CODES.drop, isDuplicate };

  function isDrop(end: number): boolean {
    return end !== NO_RECORD && trace.number('kind', end) === RECORD_KIND_CODES.drop;
  }
  function isOther(end: number): boolean {
    return end !== NO_RECORD && end !== index && trace.number('kind', end) === RECORD_KIND_CODES.deliver;
  }
}

/** How many records before a step are searched for its message. */
const MAX_LOOK_BACK = 200;

/** Returns the delivery that caused a `receive` or `transition` record. Returns any other record unchanged. */
export function deliveryOfStep({ trace }: EventIndex, index: number): number {
  const { receive, transition, deliver, spawn } = RECORD_KIND_CODES;
  const isKind = (at: number, ...kinds: number[]) => kinds.includes(trace.number('kind', at));
  if (index < trace.first || index >= trace.length || !isKind(index, receive, transition)) return index;
  let id: string | undefined;
  for (let at = index; at >= Math.max(trace.first, index - MAX_LOOK_BACK); at--) {
    if (trace.number('actor', at) !== trace.number('actor', index)) continue;
    if (id === undefined && isKind(at, receive, spawn)) id = Object(trace.record(at)).id ?? '';
    if (id && isKind(at, deliver) && Object(trace.record(at)).id === id) return at;
  }
  return index;
}

const known = (link: number, first: number): number => (link < first ? NO_RECORD : link);

/**
 * The message arrows that overlap an axis range. If there are more than `most`, keeps one in 2^k, chosen so that
 * scrolling does not change the sample.
 */
export function messageArrowsInRange(
  marks: EventIndex,
  scale: AxisScale,
  from: number,
  to: number,
  most: number,
): SampledArrows {
  const { trace, sends, ends } = marks;
  const [first, last] = scale.range(from, to);
  const sendFrom = sends.placeOf(first);
  const sendTo = sends.placeOf(last);
  const endFrom = ends.placeOf(first);
  const endTo = ends.placeOf(last);
  let sampled = 1;
  while (sendTo - sendFrom > most * sampled) sampled *= 2;
  const all: MessageArrow[] = [];
  const add = (index: number): void => {
    const arrow = messageArrowOf(marks, index);
    if (arrow) all.push(arrow);
  };
  for (let place = up(sendFrom, sampled); place < sendTo; place += sampled) add(sends.at(place));
  for (let place = up(endFrom, sampled); place < endTo; place += sampled) {
    const end = ends.at(place);
    const send = trace.number('link', end);
    // The send is visible too, so the previous loop handled this arrow.
    if (send >= first && send < last && trace.number('link', send) === end) continue;
    add(end);
  }
  marks.longBefore(first, scale.moment(from), (send) => {
    if (trace.number('link', send) >= last && send % sampled === 0) add(send);
  });
  const { again, againReach } = marks;
  for (let place = up(again.placeOf(last), sampled); place < again.length; place += sampled) {
    const end = again.at(place);
    if (end - againReach > last) break;
    if (trace.number('link', end) < last) add(end);
  }
  return thinned({ all, sampled }, most);
}

/** Samples again, since the first sampling did not count arrows that only cross the range. */
function thinned({ all, sampled }: SampledArrows, most: number): SampledArrows {
  let by = 1;
  while (all.length > 2 * most * by) by *= 2;
  return by === 1 ? { all, sampled } : { all: all.filter((_, at) => at % by === 0), sampled: sampled * by };
}

const up = (place: number, step: number): number => Math.ceil(place / step) * step;
