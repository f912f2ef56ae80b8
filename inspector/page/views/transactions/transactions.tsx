import { useSignal } from '@preact/signals';
import { countOf } from '../../../src/model/dashboard/words.ts';
import { joinWithAnd } from '../../../src/model/narrator/phrases.ts';
import { byName } from '../../../src/model/system/by-name.ts';
import { formatAge } from '../../../src/model/time-text.ts';
import { inDoubtHeadline, type RowInDoubt, reportsInDoubt, transactionsInDoubt } from '../../state/in-doubt.ts';
import { NO_STEPS } from '../../state/member-chart.ts';
import { chosenViews } from '../../state/panes.ts';
import { InteractiveChart } from '../charts/detailed-chart.tsx';

const COLUMNS = ['Transaction', 'Part', 'State', 'Open for', 'Waits for'];

const partName = ({ resource, node }: RowInDoubt): string =>
  resource === undefined ? `coordinator on ${node}` : `${resource}@${node}`;

const nodeList = (nodes: Iterable<string>): string => joinWithAnd([...new Set(nodes)].sort(byName));

/** A button for the top bar, so that no other view hides the transactions in doubt. */
export function InDoubtButton() {
  if (transactionsInDoubt.value.length === 0) return null;
  return (
    <button type="button" class="in-doubt-button" onClick={() => (chosenViews.middle.value = 'transactions')}>
      {inDoubtHeadline.value}
    </button>
  );
}

/** Lists the transactions in doubt at the cursor, and draws the chart of the chosen or oldest part. */
export function TransactionsView() {
  const chosen = useSignal('');
  const rows = transactionsInDoubt.value.flat();
  const current = rows.find(({ key }) => key === chosen.value) ?? rows[0];
  return (
    <div class="transactions">
      <Summary rows={rows} />
      {current && (
        <div class="in-doubt-list">
          <table aria-label="Transactions in doubt">
            <thead>
              <tr>
                {COLUMNS.map((title) => (
                  <th key={title}>{title}</th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={row.key} onClick={() => (chosen.value = row.key)}>
                  <td>
                    <code>{row.id}</code>
                  </td>
                  <td>
                    <button type="button" aria-pressed={row === current}>
                      {partName(row)}
                    </button>
                  </td>
                  <td>
                    {row.state} {row.blocked && <strong>blocked</strong>}
                    {row.failing && <strong>{row.decision ?? 'resource'} fails</strong>}
                  </td>
                  <td>{formatAge(row.ageMs)}</td>
                  <td>{nodeList(row.waitingFor)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {current && <PartChart row={current} />}
    </div>
  );
}

/** Says which nodes the list covers. */
function Summary({ rows }: { rows: readonly RowInDoubt[] }) {
  const reports = reportsInDoubt.value;
  if (reports.size === 0) return <p class="empty">No node reports its transactions at this time.</p>;
  const silent = rows.flatMap(({ waitingFor }) => waitingFor).filter((node) => !reports.has(node));
  return (
    <p class="in-doubt-summary">
      <strong>{inDoubtHeadline.value}.</strong> Reported by {nodeList(reports.keys())}.
      {silent.length > 0 && ` No report from ${nodeList(silent)}.`}
      {[...reports].map(([node, { omitted }]) => omitted > 0 && ` ${node} omits ${countOf(omitted, 'younger part')}.`)}
    </p>
  );
}

function PartChart({ row }: { row: RowInDoubt }) {
  const { chart, protocol, decision, since } = row;
  if (!chart) return null;
  const state = (row.state.split('.') as unknown[]).reduceRight((inner, key) => ({ [String(key)]: inner }));
  const address = partName(row);
  return (
    <section class="member-chart" aria-label={`Chart of ${address}`}>
      <header>
        <strong>{address}</strong>
        <output>
          {protocol} commit, open since {new Date(since).toLocaleString()}
          {decision && `, decided to ${decision}`}
        </output>
      </header>
      <InteractiveChart
        key={`${protocol} ${chart.id}`}
        actor={{ ...NO_STEPS, address, protocol, chart, state, context: {}, phase: 'running', at: 0, members: {} }}
        highlighted
        hasSteps={false}
      />
    </section>
  );
}
