import type { RateBuckets } from '../../../src/model/store/rates.ts';
import { formatDuration, formatTime } from '../../../src/model/time-text.ts';

type Name = 'records' | 'messages' | 'losses';
const NAMES: readonly Name[] = ['records', 'messages', 'losses'];
const HEIGHT = 34;

/** Bar charts of records, sent messages and lost messages over time. */
export function RateBars({ rates, unit }: { rates: RateBuckets<Name>; unit: 'ms' | 'step' }) {
  const per = unit === 'step' ? rates.width : rates.width / 1_000;
  const end = rates.begin + rates.width * rates.counts('records').length;
  return (
    <div class="rates">
      {NAMES.map((name) => (
        <Bars key={name} name={name} counts={rates.counts(name)} per={per} unit={unit} />
      ))}
      <p class="hint axis">
        <span>{formatTime(rates.begin, unit)}</span>
        <span>each bar {formatDuration(rates.width, unit)}</span>
        <span>{formatTime(end, unit)}</span>
      </p>
    </div>
  );
}

interface BarsProps {
  readonly name: Name;
  readonly counts: readonly number[];
  /** The length of one bar's interval, in seconds or steps. */
  readonly per: number;
  readonly unit: 'ms' | 'step';
}

function Bars({ name, counts, per, unit }: BarsProps) {
  const most = Math.max(0, ...counts);
  const all = counts.reduce((sum, count) => sum + count, 0);
  const rate = (count: number): string => (count / per).toLocaleString('en', { maximumSignificantDigits: 3 });
  const each = unit === 'step' ? 'per step' : 'per second';
  const words = `${name}: maximum ${rate(most)} ${each}, average ${rate(counts.length === 0 ? 0 : all / counts.length)}`;
  return (
    <div class={`bars ${name}`}>
      <span class="hint">{words}</span>
      <svg
        viewBox={`0 0 ${Math.max(1, counts.length)} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={words}
      >
        {counts.map((count, at) => {
          const height = most === 0 ? 0 : (count / most) * HEIGHT;
          return <rect key={at} x={at + 0.1} y={HEIGHT - height} width={0.8} height={height} />;
        })}
      </svg>
    </div>
  );
}
