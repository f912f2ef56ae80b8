import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { callText, type FoldedRow, foldFailures } from '../../../src/model/app/entity-status.ts';
import type { EntityRow } from '../../../src/model/system/one-entity.ts';
import { EntityLink } from './entity-link.tsx';

interface TableProps {
  readonly rows: readonly EntityRow[];
  readonly selected: EntityRow | undefined;
  readonly onSelect: (row: EntityRow) => void;
  readonly onOlder: (() => unknown) | undefined;
}

const dayOf = (at: number): string => new Date(at).toLocaleDateString('en-GB', { dateStyle: 'medium' });

/** An entity's steps, oldest first. It stays scrolled to its end until the user scrolls away. */
export function HistoryTable({ rows, selected, onSelect, onOlder }: TableProps) {
  const [unfolded, setUnfolded] = useState<readonly number[]>([]);
  const host = useRef<HTMLDivElement>(null);
  const fromEnd = useRef(0);
  const lines = foldFailures(rows, unfolded);
  const hasCallers = rows.some(({ by, sender }) => (by ?? sender) !== undefined);
  const keepPlace = () =>
    host.current?.scrollTo(0, host.current.scrollHeight - host.current.clientHeight - fromEnd.current);
  useLayoutEffect(keepPlace, [rows[0]?.sequence]);
  useLayoutEffect(() => {
    if (fromEnd.current < 2) keepPlace();
  });
  return (
    <div
      class="entity-history"
      ref={host}
      onScroll={({ currentTarget: { scrollHeight, clientHeight, scrollTop } }) => {
        fromEnd.current = scrollHeight - clientHeight - scrollTop;
      }}
    >
      {onOlder && (
        <button type="button" class="text-link" onClick={onOlder}>
          Show older records
        </button>
      )}
      <table aria-label="History">
        <thead>
          <tr>
            <th>Time</th>
            <th>Event</th>
            {hasCallers && <th>By</th>}
            <th>Outcome</th>
          </tr>
        </thead>
        <tbody>
          {lines.flatMap((row, at) => [
            dayOf(row.at) !== dayOf(lines[at - 1]?.at ?? Date.now()) && (
              <tr key={`day ${row.sequence}`}>
                <th colSpan={hasCallers ? 4 : 3}>{dayOf(row.at)}</th>
              </tr>
            ),
            <Line
              key={row.sequence}
              {...{ row, hasCallers, onSelect }}
              isSelected={
                selected !== undefined &&
                selected.sequence <= row.sequence &&
                selected.sequence > row.sequence - row.count
              }
              onUnfold={() => setUnfolded([...unfolded, row.first.sequence])}
            />,
          ])}
        </tbody>
      </table>
    </div>
  );
}

interface LineProps extends Pick<TableProps, 'onSelect'> {
  readonly row: FoldedRow;
  readonly hasCallers: boolean;
  readonly isSelected: boolean;
  readonly onUnfold: () => void;
}

function Line({ row, hasCallers, isSelected, onSelect, onUnfold }: LineProps) {
  const { at, kind, event, count, by, sender, tone, label, summary, calls } = row;
  return (
    <tr class={`outcome-${tone}`} aria-current={isSelected} onClick={() => onSelect(row)}>
      <td title={new Date(at).toString()}>{new Date(at).toLocaleTimeString('en-GB')}</td>
      <td title={event}>
        <button type="button" class={kind === 'event' || kind === 'message' ? 'sent-event' : undefined}>
          {event}
        </button>{' '}
        {count > 1 && (
          <button type="button" title="Show each of them" onClick={onUnfold}>
            × {count}
          </button>
        )}
      </td>
      {hasCallers && <td title={by}>{sender ? <EntityLink {...sender} /> : by}</td>}
      <td title={summary}>
        {label && <span class="outcome-label">{label}: </span>}
        <span class={tone === 'refused' ? 'guard-name' : undefined}>{summary}</span>
        {calls?.map((call) => (
          <div key={call.id} class="bad" title={call.error}>
            {callText(call)}
          </div>
        ))}
      </td>
    </tr>
  );
}
