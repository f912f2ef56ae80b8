import { computed } from '@preact/signals';
import { estimateTextWidth, truncateName } from '../../src/model/chart/text.ts';
import { messageHue } from '../../src/model/spacetime/hues.ts';
import { cssColourOf } from '../../src/model/spacetime/pen.ts';
import { nodeName } from '../state/facts.ts';
import { isShowingLive } from '../state/faults.ts';
import { firstSpeed, playState } from '../state/play.ts';
import { cursor, cursorTime, trace } from '../state/store.ts';
import { isMotionReduced } from '../ui/motion.ts';
import { linkMessages } from '../views/topology/flights.ts';
import { curveBetween, curvePath, type NodeLayout, pointOnCurve } from '../views/topology/geometry.ts';
import { shownMs } from './clock.ts';

/** Of each type, this many messages have a label. The others are dots of the same colour. */
const MAX_NAMED = 6;
const MAX_NAME = 24;
/** How long a lost message stays in the picture at the first speed, in milliseconds of real time. */
const LOST_MS = 2_000;
const MAX_LOST = 40;
/** The height of a label. Messages that travel together on a link are this far apart. */
const ROW = 20;

interface ShownMessage {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The part of its way that lies behind it, from 0 to 1. */
  readonly share: number;
  readonly isLost?: true;
}

/** The server knows when the present messages will arrive. For the past, the trace does. */
const travelling = computed((): readonly ShownMessage[] => {
  if (!isShowingLive.value)
    return linkMessages(trace.value, 0, cursor.value, 'node')
      .filter(({ share }) => share < 1)
      .map(({ index, from, to, share }) => ({ id: `sent ${index}`, from, to, share, type: trace.value.label(index) }))
      .reverse();
  return (playState.value?.flights ?? [])
    .toSorted((a, b) => a.id - b.id)
    .map(({ id, from, to, type, sentMs, arrivesMs }) => ({
      id: `flight ${id}`,
      from: nodeName(from),
      to: nodeName(to),
      type,
      share: isMotionReduced.value ? 0.5 : Math.max(0, Math.min(1, (shownMs.value - sentMs) / (arrivesMs - sentMs))),
    }));
});

/** The messages that were lost a moment ago: near the sender if they never left, and otherwise near the receiver. */
const lost = computed((): readonly ShownMessage[] => {
  const records = trace.value;
  const nowMs = (isShowingLive.value ? playState.value?.nowMs : cursorTime.value) ?? 0;
  const since = records.indexAt(nowMs - LOST_MS * firstSpeed.value);
  const found = new Map<string, ShownMessage>();
  for (let index = Math.min(cursor.value, records.length) - 1; index >= since && found.size < MAX_LOST; index--) {
    if (records.kind(index) !== 'drop') continue;
    const from = nodeName(records.other(index));
    const to = nodeName(records.actor(index));
    const type = records.label(index);
    const send = records.link(index);
    const share = send >= records.first && records.at(send) === records.at(index) ? 0.3 : 0.8;
    const id = JSON.stringify([from, to, type]);
    if (from !== to) found.set(id, { id, from, to, type, share, isLost: true });
  }
  return [...found.values()];
});

/** Draws each message on its way, with its type. */
export function StageMessages({ places }: { readonly places: NodeLayout }) {
  const counts = new Map<string, number>();
  const countOf = (...key: unknown[]): number => {
    const text = JSON.stringify(key);
    const before = counts.get(text) ?? 0;
    counts.set(text, before + 1);
    return before;
  };
  const spots = [...lost.value, ...travelling.value].flatMap((message) => {
    const { from, to, type, share, isLost } = message;
    const a = places.at.get(from);
    const b = places.at.get(to);
    if (!a || !b) return [];
    const curve = curveBetween(a, b, places.radius);
    const isNamed = countOf(type, isLost) < MAX_NAMED;
    const row = isNamed && (isLost || isMotionReduced.value) ? countOf(from, to, share) : 0;
    const { x, y } = pointOnCurve(curve, share);
    const hue = cssColourOf(isLost ? 'bad' : messageHue(trace.value, type));
    return { message, curve, isNamed, hue, x, y: y + row * ROW };
  });
  return (
    <g class="flights">
      {spots.map(({ message, curve, hue }) => (
        <path key={message.id} class="stage-way" d={curvePath(curve)} style={{ '--hue': hue }} />
      ))}
      {spots
        .toSorted((a, b) => Number(a.isNamed) - Number(b.isNamed))
        .map(({ message, isNamed, hue, x, y }) => (
          <g
            key={`at ${message.id}`}
            class={message.isLost ? 'stage-message lost' : 'stage-message'}
            style={{ '--hue': hue }}
            transform={`translate(${x.toFixed(1)} ${y.toFixed(1)})`}
          >
            {isNamed ? <Label {...message} /> : <circle r={5} />}
          </g>
        ))}
    </g>
  );
}

function Label({ type, isLost }: ShownMessage) {
  const name = truncateName(type, MAX_NAME);
  const text = isLost ? `✕ ${name} lost` : name;
  const width = estimateTextWidth(text, 'plain') * 1.1 + 14;
  return (
    <>
      <rect x={-width / 2} y={-ROW / 2} width={width} height={ROW} rx={ROW / 2} />
      <text>{text}</text>
    </>
  );
}
