import type { Chart } from '@synod/protocol';
import { useEffect } from 'preact/hooks';
import { shortEventName } from '../../../src/model/store/record-text.ts';
import type { TraceStatistics } from '../../../src/model/store/statistics.ts';
import { RECORD_KINDS } from '../../../src/model/system/read.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import { quoteQueryValue } from '../../query/complete.ts';
import { shortAddress } from '../../state/single-node.ts';
import {
  type StatisticsScope,
  shownStatistics,
  statisticsScope,
  subscribeToStatistics,
} from '../../state/statistics.ts';
import { recording, system } from '../../state/store.ts';
import { RecordIcon } from '../../ui/record-icon.tsx';
import { coverageOf, spawnedCharts } from './coverage.ts';
import { CoverageTable } from './coverage-table.tsx';
import { QueryLink } from './query-link.tsx';
import { RateBars } from './rate-bars.tsx';

/** Maximum number of actors and message types listed. */
const LISTED = 60;

export function StatisticsView() {
  useEffect(subscribeToStatistics, []);
  const { stats, share } = shownStatistics();
  const unit = recording.value?.unit ?? 'ms';
  const charts = new Map(spawnedCharts(stats));
  // Add the current actors' charts, because a page that joined a live run late may have no spawn records for them.
  for (const { actors } of Object.values(system.value))
    for (const { chart } of Object.values(actors)) if (!charts.has(chart.id)) charts.set(chart.id, chart);
  return (
    <section class="statistics" aria-label="Statistics">
      <div class="statistics-head">
        <select
          aria-label="Records to count"
          value={statisticsScope.value}
          onChange={(event) => {
            statisticsScope.value = event.currentTarget.value as StatisticsScope;
          }}
        >
          <option value="all">the whole run</option>
          <option value="cursor">up to the current position</option>
        </select>
        <span class="hint">
          {stats.all.toLocaleString('en')} records
          {share < 1 && `, counted ${Math.floor(share * 100)} %`}
        </span>
      </div>
      {stats.all === 0 && (
        <p class="empty">
          No records yet. This view counts records, messages with their latencies, and how often each transition was
          taken.
        </p>
      )}
      {stats.all > 0 && <Numbers stats={stats} charts={charts} unit={unit} />}
    </section>
  );
}

interface NumbersProps {
  readonly stats: TraceStatistics;
  readonly charts: ReadonlyMap<string, Chart>;
  readonly unit: 'ms' | 'step';
}

function Numbers({ stats, charts, unit }: NumbersProps) {
  return (
    <>
      <RateBars rates={stats.rates} unit={unit} />
      <Messages stats={stats} unit={unit} />
      <div class="two">
        <Kinds stats={stats} />
        <Actors stats={stats} />
      </div>
      {coverageOf(charts.values(), stats.taken()).map((coverage) => (
        <CoverageTable key={coverage.machine} coverage={coverage} />
      ))}
    </>
  );
}

const number = (value: number): string => value.toLocaleString('en');

function Kinds({ stats }: { stats: TraceStatistics }) {
  const kinds = RECORD_KINDS.map((kind, at) => [kind, stats.kinds[at] as number] as const).filter(
    ([, count]) => count > 0,
  );
  return (
    <table>
      <caption>Records</caption>
      <tbody>
        {kinds
          .sort(([, a], [, b]) => b - a)
          .map(([kind, count]) => (
            <tr key={kind}>
              <th scope="row">
                <QueryLink query={`type:${kind}`}>
                  <RecordIcon kind={kind} /> {kind}
                </QueryLink>
              </th>
              <td>{number(count)}</td>
            </tr>
          ))}
        {stats.ignored > 0 && (
          <tr>
            <th scope="row">steps without a transition</th>
            <td>{number(stats.ignored)}</td>
          </tr>
        )}
      </tbody>
    </table>
  );
}

function Actors({ stats }: { stats: TraceStatistics }) {
  const actors = stats.actors.sorted();
  return (
    <table>
      <caption>Actors</caption>
      <tbody>
        {actors.slice(0, LISTED).map(([at, count]) => {
          const address = stats.trace.names.text(at);
          return (
            <tr key={address}>
              <th scope="row">
                <QueryLink query={`actor:${quoteQueryValue(address)}`}>{shortAddress(address)}</QueryLink>
              </th>
              <td>{number(count)}</td>
            </tr>
          );
        })}
        <More count={actors.length - LISTED} />
      </tbody>
    </table>
  );
}

// This component must not read a signal. It would then render only when that signal changes, and miss updates to
// `stats`, which is mutated in place.
function Messages({ stats, unit }: { stats: TraceStatistics; unit: 'ms' | 'step' }) {
  const messages = [...stats.messages].sort(([, a], [, b]) => b.sent + b.delivered - a.sent - a.delivered);
  const span = (ms: number | undefined): string => (ms === undefined ? '' : formatDuration(ms, unit));
  return (
    <table class="message-types">
      <caption>Messages, with the latency of their first delivery</caption>
      <thead>
        <tr>
          {['type', 'sent', 'delivered', 'lost', 'duplicated', 'min', 'median', '99 %', 'max'].map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {messages.slice(0, LISTED).map(([at, { sent, delivered, lost, again, latencies }]) => {
          const name = stats.trace.names.text(at);
          return (
            <tr key={at}>
              <th scope="row">
                {name === '' ? (
                  '(unknown)'
                ) : (
                  <QueryLink query={`message:${quoteQueryValue(name)}`}>{shortEventName(name)}</QueryLink>
                )}
              </th>
              <td>{number(sent)}</td>
              <td>{number(delivered)}</td>
              <td class={lost > 0 ? 'lost' : ''}>{number(lost)}</td>
              <td>{number(again)}</td>
              <td>{span(latencies.min)}</td>
              <td>{span(latencies.quantile(0.5))}</td>
              <td>{span(latencies.quantile(0.99))}</td>
              <td>{span(latencies.max)}</td>
            </tr>
          );
        })}
        <More count={messages.length - LISTED} />
      </tbody>
    </table>
  );
}

function More({ count }: { count: number }) {
  if (count <= 0) return null;
  return (
    <tr>
      <th scope="row" class="hint">
        and {number(count)} more
      </th>
    </tr>
  );
}
