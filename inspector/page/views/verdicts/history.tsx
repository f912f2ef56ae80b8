import { useSignal } from '@preact/signals';
import { truncateText } from '@synod/protocol/internal/trace';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { ClientHistory, ClientOperation } from '../../../src/model/system/verdicts.ts';
import { formatExactTime } from '../../../src/model/time-text.ts';
import { timeUnit } from '../../state/narration.ts';
import { goToRecord, cursorTime as now } from '../../state/store.ts';
import { VerdictIcon } from './icon.tsx';
import {
  defaultTimeWindow,
  type HistoryLayout,
  layoutHistory,
  type OperationBar,
  operationsInWindow,
  panTimeWindow,
  type TimeWindow,
  timeWindowTicks,
  zoomTimeWindow,
} from './lanes.ts';

/** Row height, width of the client names, axis height and character width, in pixels. */
const ROW = 34;
const MARGIN = 110;
const AXIS = 22;
const LETTER = 6.4;

/** Maximum number of operations drawn at once. More would be unreadable. */
const MAX_DRAWN = 400;

const VERDICTS = {
  yes: [
    'holds',
    'Linearizable. A dot marks the moment at which an operation took effect, with its number in the order of its key.',
  ],
  no: [
    'violated',
    'Not linearizable. Dots show a valid order up to the first impossible response. A cross marks the operation that fits no order.',
  ],
  unknown: ['open', 'Not checked.'],
} as const;

/** Draws the clients' operations as time intervals, with their possible linearization points. */
export function HistoryView({ history }: { history: ClientHistory }) {
  const { operations, verdict, message, omitted } = history;
  const key = useSignal<string | undefined>(undefined);
  const keys = [...new Set(operations.flatMap((each) => each.key ?? []))].sort();
  const shown = key.value === undefined ? operations : operations.filter((each) => each.key === key.value);
  const lanes = useMemo(() => layoutHistory(shown), [history, key.value]);
  const view = useSignal<TimeWindow>(defaultTimeWindow(lanes, now.value));
  // Reset the time window if it contains no operations, as may happen after switching runs.
  useEffect(() => {
    if (operationsInWindow(lanes, view.value).length === 0) view.value = defaultTimeWindow(lanes, now.value);
  }, [lanes]);
  const [sign, text] = VERDICTS[verdict];
  return (
    <section class="history" aria-label="Operations of the clients">
      <h2>Clients</h2>
      <p class="history-verdict">
        <VerdictIcon verdict={sign} /> {message ?? text}
      </p>
      {verdict === 'no' && message && operations.some(({ stuck }) => stuck) && <p class="source">{text}</p>}
      <div class="history-tools">
        <Tool label="Earlier" text="‹" to={() => panTimeWindow(view.value, -0.5, lanes.whole)} view={view} />
        <Tool label="Later" text="›" to={() => panTimeWindow(view.value, 0.5, lanes.whole)} view={view} />
        <Tool label="Zoom in" text="+" to={() => zoomTimeWindow(view.value, 0.5, 0.5, lanes.whole)} view={view} />
        <Tool label="Zoom out" text="−" to={() => zoomTimeWindow(view.value, 2, 0.5, lanes.whole)} view={view} />
        <Tool
          label="All: show the whole history"
          text="All"
          to={() => zoomTimeWindow(lanes.whole, 1.1, 0.5, lanes.whole)}
          view={view}
        />
        <Tool
          label={verdict === 'no' ? 'Violation' : 'Current: operations around the current position'}
          text={verdict === 'no' ? 'Violation' : 'Current'}
          to={() => defaultTimeWindow(lanes, now.value)}
          view={view}
        />
        {keys.length > 1 && (
          <select
            aria-label="Key"
            value={key.value ?? ''}
            onChange={({ currentTarget }) => {
              key.value = currentTarget.value === '' ? undefined : currentTarget.value;
            }}
          >
            <option value="">all keys</option>
            {keys.map((each) => (
              <option key={each} value={each}>
                key {each}
              </option>
            ))}
          </select>
        )}
        {omitted > 0 && <span class="source">{omitted} earlier operations are not shown</span>}
      </div>
      <Picture lanes={lanes} view={view} />
    </section>
  );
}

interface Viewed {
  value: TimeWindow;
}

function Tool({ label, text, to, view }: { label: string; text: string; to: () => TimeWindow; view: Viewed }) {
  return (
    <button
      type="button"
      data-unpictured
      aria-label={label}
      title={label}
      onClick={() => {
        view.value = to();
      }}
    >
      {text}
    </button>
  );
}

function Picture({ lanes, view }: { lanes: HistoryLayout; view: Viewed }) {
  const host = useRef<HTMLDivElement>(null);
  const width = useSignal(800);
  useEffect(() => {
    const element = host.current;
    if (!element) return;
    const observer = new ResizeObserver(() => {
      width.value = element.clientWidth;
    });
    observer.observe(element);
    const wheel = (event: WheelEvent) => {
      if (!event.ctrlKey && Math.abs(event.deltaX) <= Math.abs(event.deltaY)) return;
      event.preventDefault();
      const about = Math.max(0, (event.offsetX - MARGIN) / Math.max(1, element.clientWidth - MARGIN));
      view.value = event.ctrlKey
        ? zoomTimeWindow(view.value, event.deltaY > 0 ? 1.25 : 0.8, Math.min(1, about), lanes.whole)
        : panTimeWindow(view.value, event.deltaX / 1_000, lanes.whole);
    };
    element.addEventListener('wheel', wheel, { passive: false });
    return () => {
      observer.disconnect();
      element.removeEventListener('wheel', wheel);
    };
  }, [lanes]);
  const { from, to } = view.value;
  const scale = Math.max(1, width.value - MARGIN - 8) / (to - from);
  const x = (time: number): number => MARGIN + (time - from) * scale;
  const height = lanes.rows * ROW + AXIS;
  const drawn = operationsInWindow(lanes, view.value).slice(0, MAX_DRAWN);
  const moment = now.value;
  return (
    <div class="history-picture" ref={host}>
      {/* biome-ignore lint/a11y/useSemanticElements: a drawing is no fieldset */}
      <svg width={width.value} height={height} role="group" aria-label="Operations as intervals, time to the right">
        {lanes.clients.map(({ name, row, rows }) => (
          <g key={name} class="client">
            <rect class="lane" x={0} y={row * ROW} width={width.value} height={rows * ROW} />
            <text x={8} y={row * ROW + ROW / 2 + 4}>
              {name}
            </text>
          </g>
        ))}
        <Axis view={view.value} x={x} height={height} width={width.value} />
        {moment !== undefined && moment >= from && moment <= to && (
          <line class="history-now" x1={x(moment)} x2={x(moment)} y1={0} y2={height - AXIS} />
        )}
        {drawn.map((each) => (
          <Operation
            key={`${each.operation.client} ${each.operation.records[0]}`}
            placed={each}
            x={x}
            right={width.value}
          />
        ))}
      </svg>
    </div>
  );
}

function Axis({
  view,
  x,
  height,
  width,
}: {
  view: TimeWindow;
  x: (time: number) => number;
  height: number;
  width: number;
}) {
  return (
    <g class="history-axis">
      {timeWindowTicks(view, Math.max(2, Math.floor((width - MARGIN) / 110)))
        .filter((time) => timeUnit.value === 'ms' || Number.isInteger(time))
        .map((time) => (
          <g key={time}>
            <line x1={x(time)} x2={x(time)} y1={0} y2={height - AXIS} />
            <text x={x(time)} y={height - 6}>
              {timeText(time)}
            </text>
          </g>
        ))}
    </g>
  );
}

function Operation({
  placed: { operation, row, end },
  x,
  right,
}: {
  placed: OperationBar;
  x: (time: number) => number;
  right: number;
}) {
  const { outcome, point, offends, stuck, records } = operation;
  const left = Math.max(MARGIN, x(operation.invokedAt));
  const stop = Math.min(right, x(end));
  if (stop < MARGIN) return null;
  const width = Math.max(3, stop - left);
  const top = row * ROW + 5;
  const middle = row * ROW + ROW / 2;
  const text = wordsOfOperation(operation);
  const space = Math.floor((width - 14) / LETTER);
  const classes = ['operation', outcome, offends && 'offends', stuck && 'stuck'].filter(Boolean).join(' ');
  const go = () => goToRecord((records[1] ?? records[0]) + 1);
  return (
    // biome-ignore lint/a11y/useSemanticElements: there are no buttons within SVG
    <g
      class={classes}
      role="button"
      tabindex={0}
      aria-label={`${operation.client}: ${text}${stuck ? ', fits no order' : ''}`}
      onClick={go}
      onKeyDown={(event) => {
        if (event.key !== 'Enter' && event.key !== ' ') return;
        event.preventDefault();
        go();
      }}
    >
      <title>{titleOf(operation)}</title>
      <rect x={left} y={top} width={width} height={ROW - 10} rx={outcome === 'unknown' ? 0 : 5} />
      {space >= 3 && (
        <text x={left + 7} y={middle + (point ? 0 : 4)}>
          {truncateText(text, space)}
        </text>
      )}
      {stuck && <path class="no-place" d={crossAt(left + width, middle)} />}
      {point && x(point.at) >= MARGIN && (
        <g class="point">
          <circle cx={x(point.at)} cy={row * ROW + ROW - 9} r={4} />
          {width > 40 && (
            <text x={x(point.at) + 6} y={row * ROW + ROW - 6}>
              {point.order}
            </text>
          )}
        </g>
      )}
    </g>
  );
}

/** A cross at the end of an interval. */
const crossAt = (x: number, y: number): string => `M${x - 5} ${y - 5} l10 10 m0 -10 l-10 10`;

export function wordsOfOperation({ input, output, outcome }: ClientOperation): string {
  if (outcome === 'unknown') return `${input} → ?`;
  return outcome === 'failed' ? `${input} failed` : `${input} → ${output}`;
}

function titleOf(operation: ClientOperation): string {
  const { client, invokedAt, returnedAt, point, key, offends, stuck } = operation;
  return [
    `${client}: ${wordsOfOperation(operation)}`,
    `${timeText(invokedAt)} to ${returnedAt === undefined ? 'no answer' : timeText(returnedAt)}`,
    ...(point
      ? [
          `may have taken effect at ${timeText(point.at)}, as number ${point.order}${key === undefined ? '' : ` of key ${key}`}`,
        ]
      : []),
    ...(stuck ? ['no order of the operations explains this answer'] : []),
    ...(offends ? ['part of the smallest set of operations that no order explains'] : []),
  ].join('\n');
}

const timeText = (at: number): string => formatExactTime(at, timeUnit.value);
