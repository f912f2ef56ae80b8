import { formatDuration } from '../../../src/model/time-text.ts';
import { recording } from '../../state/store.ts';
import { CALL_PHASES, type CallMessage, type CallTimeline } from './timeline.ts';

/** The y position of the caller's lifeline, and the margin below the callee's, in pixels. */
const CALLER = 52;
const BELOW = 50;

/** The approximate width of a label, as a fraction of the diagram. */
const LABEL_WIDTH = 0.1;

export const timeText = (ms: number): string => formatDuration(ms, recording.value?.unit);
export const retriesText = (count: number): string => `${count} ${count === 1 ? 'retry' : 'retries'}`;

const percent = (share: number) => `${(100 * share).toFixed(2)}%`;

/** The diagram of one call: both lifelines, the messages, and a breakdown of the time. `height` is in pixels. */
export function CallFigure({ timeline, height }: { timeline: CallTimeline; height: number }) {
  const laneOf = (atCaller: boolean) => (atCaller ? CALLER : height - BELOW);
  const { name, caller, callee, outcome, state, retries, ms, timeoutMs, arrows, spans } = timeline;
  // Including a distant deadline would make the call too small to read.
  const isNear = timeoutMs !== undefined && timeoutMs <= 2 * ms;
  const width = (isNear ? Math.max(ms, timeoutMs) : ms) || 1;
  const place = (at: number) => 0.03 + (0.94 * Math.max(0, Math.min(width, at))) / width;
  const x = (at: number) => percent(place(at));
  const rows = labelRows(arrows, place);
  const deadline = timeoutMs === undefined ? 'no deadline' : `deadline ${timeText(timeoutMs)}`;
  return (
    <figure class="call">
      <figcaption>
        <strong>{name}</strong> <span class={`call-${state}`}>{outcome}</span> after {timeText(ms)},{' '}
        {retriesText(retries)}, {deadline}
      </figcaption>
      <svg height={height} role="img" aria-label={arrows.map(wordsOf).join(', ') || 'No message yet'}>
        <marker id="call-head" markerWidth="7" markerHeight="6" refX="7" refY="3" orient="auto">
          <path d="M0 0 7 3 0 6z" />
        </marker>
        <text y={12}>{caller}</text>
        <text y={height - 3}>{callee ?? 'The trace has no records of the callee.'}</text>
        {[true, false].map(laneOf).map((y) => (
          <line key={y} class="call-lane" x1="0" x2="100%" y1={y} y2={y} />
        ))}
        <line class="call-span call-waiting" x1={x(0)} x2={x(ms)} y1={CALLER} y2={CALLER} />
        {spans.map(({ part, atCaller, from, to }, at) => {
          const y = laneOf(atCaller);
          const end = percent(Math.max(place(to), place(from) + 0.003));
          return <line key={at} class={`call-span call-${part}`} x1={x(from)} x2={end} y1={y} y2={y} />;
        })}
        {arrows.map((arrow, at) => (
          <Message key={arrow.index} arrow={arrow} x={x} laneOf={laneOf} row={rows[at]} />
        ))}
        {timeoutMs !== undefined && (
          <g class="call-deadline">
            {isNear && <line x1={x(timeoutMs)} x2={x(timeoutMs)} y1={16} y2={laneOf(false) + 8} />}
            <text x={isNear ? x(timeoutMs) : '100%'} y={12} text-anchor="end">
              {isNear ? 'deadline' : `${timeText(timeoutMs - ms)} to the deadline →`}
            </text>
          </g>
        )}
      </svg>
      {callee !== undefined && <Shares timeline={timeline} />}
    </figure>
  );
}

const wordsOf = ({ type, isRetry, isLost }: CallMessage) =>
  `${type}${isRetry ? ' again' : ''}${isLost ? ' (lost)' : ''}`;

/** Assigns each message label to the first of two rows where it fits; undefined if neither does. */
function labelRows(arrows: readonly CallMessage[], place: (at: number) => number): (number | undefined)[] {
  const taken = new Map([true, false].map((side) => [side, [-1, -1]]));
  return arrows.map(({ fromCaller, sent }) => {
    const rows = taken.get(fromCaller) as number[];
    const row = rows.findIndex((last) => place(sent) - last >= LABEL_WIDTH);
    if (row < 0) return undefined;
    rows[row] = place(sent);
    return row;
  });
}

interface MessageProps {
  readonly arrow: CallMessage;
  readonly x: (at: number) => string;
  readonly laneOf: (atCaller: boolean) => number;
  readonly row: number | undefined;
}

function Message({ arrow, x, laneOf, row }: MessageProps) {
  const { type, fromCaller, isRetry, isLost, sent, arrived } = arrow;
  const way = fromCaller ? 1 : -1;
  const from = laneOf(fromCaller);
  const to = arrived === undefined ? from + 52 * way : laneOf(!fromCaller) - 5 * way;
  return (
    <g class={`call-message${isRetry ? ' call-retry' : ''}${isLost ? ' call-lost' : ''}`} text-anchor="middle">
      <title>{`${wordsOf(arrow)} at ${timeText(sent)}`}</title>
      <line
        x1={x(sent)}
        x2={x(arrived ?? sent)}
        y1={from}
        y2={to}
        marker-end={isLost ? undefined : 'url(#call-head)'}
      />
      {isLost && (
        <text class="call-cross" x={x(sent)} y={to + 6}>
          ×
        </text>
      )}
      {row !== undefined && (
        <text x={x(sent)} y={from + 4 - way * (15 + 13 * row)}>
          {isRetry ? 'retry' : type}
        </text>
      )}
    </g>
  );
}

function Shares({ timeline: { shares, ms } }: { timeline: CallTimeline }) {
  const share = (parts: readonly (typeof CALL_PHASES)[number][]) =>
    parts.reduce((sum, part) => sum + shares[part], 0) / (ms || 1);
  return (
    <>
      <svg height="12" aria-hidden="true">
        {CALL_PHASES.map((part, at) => (
          <rect
            key={part}
            class={`call-${part}`}
            height="12"
            x={percent(share(CALL_PHASES.slice(0, at)))}
            width={percent(share([part]))}
          />
        ))}
      </svg>
      <ul class="call-shares">
        {CALL_PHASES.map((part) => (
          <li key={part} class={`call-${part}`}>
            {part} <strong>{Math.round(100 * share([part]))} %</strong> {timeText(shares[part])}
          </li>
        ))}
      </ul>
    </>
  );
}
