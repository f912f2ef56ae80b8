import type { TraceRecord } from '@synod/protocol';
import { eventLabel } from '../../app/outcome.ts';
import { truncateName } from '../../chart/text.ts';
import type { TraceStore } from '../../store/trace-store.ts';
import { AXIS_WIDTH, type DrawContext } from '../frame.ts';
import { textWidth } from '../labels.ts';
import type { ColourName } from '../pen.ts';
import { marksOf } from './events.ts';
import { type ArrowLine, inkOfArrow } from './messages.ts';
import { hiddenBelowY } from './overlay.ts';

/** The height of a record's row that has room for a name, in pixels. */
export const NAMED_ROW = 14;
const MAX_LENGTH = 40;
/** How many records before an event are searched for the start of an actor. */
const MAX_LOOK_BACK = 20_000;
/** The gap between a lane and a name beside it, in pixels. */
const GAP = 10;

/** Whether each record of an app has a row of its own that is high enough for a name. */
export const hasRoomForNames = ({ isApp, unit, view, font }: DrawContext): boolean =>
  isApp === true && unit === 'record' && view.perPx * font <= 1;

function spawnBefore(trace: TraceStore, index: number, actor: number) {
  for (let at = index; at >= Math.max(trace.first, index - MAX_LOOK_BACK); at--)
    if (trace.number('actor', at) === actor && trace.kind(at) === 'spawn')
      return trace.peekRecord(at) as TraceRecord & { type: 'spawn' };
  return undefined;
}

/** The label that the list has for a record's event. The label of a child's event depends on both actors. */
function labelOf(trace: TraceStore, index: number): string {
  const type = trace.label(index);
  const isOfChild = trace.kind(index) === 'send' && type.startsWith('xstate.');
  const [from, to] = isOfChild
    ? (['actor', 'other'] as const).map((column) => spawnBefore(trace, index, trace.number(column, index)))
    : [];
  const sender = from && { sender: { address: from.actor, id: from.identity?.id } };
  return eventLabel({ type, chart: to?.chart, delayMs: undefined, ...sender });
}

/** Names each event of an app: at its arrow, or beside its lane if no other actor sent it. */
export function nameEvents(frame: DrawContext, lines: readonly ArrowLine[]): void {
  const { trace } = frame.marks;
  const put = (index: number, ink: ColourName, place: (half: number) => number, y: number) => {
    const text = truncateName(labelOf(trace, index), MAX_LENGTH);
    const style = { ink, size: frame.font, align: 'center', halo: 'panel' } as const;
    const half = textWidth(text, style) / 2;
    const x = Math.max(AXIS_WIDTH + half, Math.min(frame.width - half - 2, place(half)));
    if (y < hiddenBelowY(frame)) frame.labels.put(text, style, [x, y]);
  };
  const beside = (x: number) => (half: number) => (x + GAP + 2 * half < frame.width ? x + GAP + half : x - GAP - half);
  for (const { arrow, index, x1, y1, x2 } of lines) {
    const middle = (half: number) =>
      (x1 + x2) / 2 + Math.sign(x2 - x1) * Math.max(0, half + GAP - Math.abs(x2 - x1) / 2);
    put(index, inkOfArrow(frame, arrow), middle, y1 - 1);
  }
  const drawn = new Set(lines.map(({ arrow }) => arrow.end));
  for (const { index, kind, x, y } of marksOf(frame)) {
    if (kind === 'receive' || (kind === 'drop' && !drawn.has(index)))
      put(index, kind === 'drop' ? 'bad' : 'text', beside(x), y);
    // The event of an actor's timer to itself has no row of its own.
    const next = index + 1;
    if (kind === 'timer.fired' && next < trace.length && trace.kind(next) === 'receive')
      put(next, 'text', beside(x), y);
  }
}
