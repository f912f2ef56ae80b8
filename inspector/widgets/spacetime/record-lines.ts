import type { TraceRecord } from '@synod/protocol';
import { messageArrowOf } from '../../src/model/spacetime/arrows.ts';
import type { EventIndex } from '../../src/model/spacetime/event-index.ts';
import type { SpaceTime } from '../../src/model/spacetime/spacetime.ts';
import { NO_RECORD } from '../../src/model/store/block.ts';
import { recordText } from '../../src/model/store/record-text.ts';
import { formatDuration, formatExactTime } from '../../src/model/time-text.ts';

/** Describes a record in lines: the event, its node and time, and a message's latency. */
export function recordTooltipLines({ marks, unit, shown }: SpaceTime, index: number): string[] {
  const { trace } = marks;
  const record = trace.record(index);
  const lines = [
    `${typeText(record)} ${recordText(record)}`,
    `${record.node} · ${formatExactTime(trace.at(index) - (shown.timeOrigin ?? 0), unit)}`,
  ];
  const course = deliveryText(marks, index, unit);
  if (course) lines.push(course);
  return lines;
}

const typeText = ({ type }: TraceRecord): string => (type === 'timer.set' ? 'timer set' : type.replace('.', ' '));

function deliveryText(marks: EventIndex, index: number, unit: 'ms' | 'step'): string | undefined {
  const { trace } = marks;
  const arrow = messageArrowOf(marks, index);
  if (!arrow) return undefined;
  const { send, end, isLost, isDuplicate } = arrow;
  if (end === NO_RECORD) return 'neither delivered nor lost';
  if (send === NO_RECORD) return isLost ? 'lost, send time unknown' : 'send time unknown';
  const after = formatDuration(trace.at(end) - trace.at(send), unit);
  return `${isLost ? 'lost' : isDuplicate ? 'delivered again' : 'delivered'} after ${after}`;
}
